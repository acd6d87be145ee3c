/*
 * Licensed under the Apache License, Version 2.0 (the "License");
 * you may not use this file except in compliance with the License.
 * You may obtain a copy of the License at
 *
 *     http://www.apache.org/licenses/LICENSE-2.0
 *
 * Unless required by applicable law or agreed to in writing, software
 * distributed under the License is distributed on an "AS IS" BASIS,
 * WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
 * See the License for the specific language governing permissions and
 * limitations under the License.
 */
package org.pinion.itests.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.EnumSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Maven repository that {@code ./pinion publish file:target/published} fills, as projects elsewhere use it. */
class PublishTest {
    private static final Path PUBLISHED =
            Path.of("..", "..", "target", "published").toAbsolutePath().normalize();

    @TempDir
    private Path folder;

    @BeforeEach
    void somethingIsPublished() {
        assumeTrue(Files.exists(PUBLISHED), () -> "./pinion publish file:" + PUBLISHED + " makes what this test needs");
    }

    /** Everything that the build fetched, and nothing that it made. */
    private Path withoutOurs() throws IOException {
        Path from = Maven.repository();
        Path to = folder.resolve("repository");
        Files.walkFileTree(
                from, EnumSet.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(Path place, BasicFileAttributes about) throws IOException {
                        if (place.endsWith("org/pinion")) {
                            return FileVisitResult.SKIP_SUBTREE;
                        }
                        Files.createDirectories(to.resolve(from.relativize(place)));
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes about) throws IOException {
                        Path copy = to.resolve(from.relativize(file));
                        if (file.toString().endsWith(".jar")
                                && Files.getFileStore(to).equals(Files.getFileStore(from))) {
                            Files.createLink(copy, file); // Maven never writes to them
                        } else {
                            Files.copy(file, copy);
                        }
                        return FileVisitResult.CONTINUE;
                    }
                });
        return to;
    }

    private String maven(Path sources, String command) throws IOException {
        Path settings = Files.writeString(folder.resolve("settings.xml"), """
                <settings>
                  <profiles><profile>
                    <id>pinion</id>
                    <repositories><repository><id>pinion</id><url>file:%1$s</url></repository></repositories>
                    <pluginRepositories><pluginRepository><id>pinion</id><url>file:%1$s</url></pluginRepository></pluginRepositories>
                  </profile></profiles>
                  <activeProfiles><activeProfile>pinion</activeProfile></activeProfiles>
                </settings>
                """.formatted(PUBLISHED));
        return Maven.shell(
                sources,
                command,
                folder.resolve("repository"),
                "-s '" + settings + "' -Daether.offline.protocols=file");
    }

    @Test
    void aComponentIsMadeAndTestedElsewhere() throws IOException {
        withoutOurs();
        Path sources = Files.createDirectory(folder.resolve("sources"));
        maven(sources, String.join("\n", new WriteYourOwnPage().commands("informer")));
        assertThat(sources.resolve("cores-informer/target/cores-informer-1.0.0.jar"))
                .exists();
    }

    @Test
    void aProgramElsewhereUsesTheClient() throws IOException {
        withoutOurs();
        Path sources = Files.createDirectory(folder.resolve("sources"));
        Path program = Files.createDirectories(sources.resolve("program/src/main/java"));
        Matcher example = Pattern.compile("(?s)```java\n(.*?)```")
                .matcher(Files.readString(Path.of("..", "..", "docs", "extend/java-client.md")));
        assertThat(example.find()).isTrue();
        Files.writeString(program.resolve("Example.java"), example.group(1));
        Files.writeString(sources.resolve("program/pom.xml"), """
                <project xmlns="http://maven.apache.org/POM/4.0.0">
                  <modelVersion>4.0.0</modelVersion>
                  <groupId>org.example</groupId>
                  <artifactId>program</artifactId>
                  <version>1</version>
                  <properties>
                    <maven.compiler.release>17</maven.compiler.release>
                    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
                  </properties>
                  <dependencies>
                    <dependency>
                      <groupId>org.pinion</groupId>
                      <artifactId>org.pinion.client</artifactId>
                      <version>%s</version>
                    </dependency>
                  </dependencies>
                  <build><plugins><plugin>
                    <artifactId>maven-compiler-plugin</artifactId>
                    <version>3.14.1</version>
                  </plugin></plugins></build>
                </project>
                """.formatted(Maven.version()));
        maven(sources.resolve("program"), "mvn compiler:compile");
        assertThat(sources.resolve("program/target/classes/Example.class")).exists();
    }

    @Test
    void everyJarHasSourcesAndJavadocAndEveryPomWhatMavenCentralAsksFor() throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(PUBLISHED)) {
            files = all.filter(Files::isRegularFile).toList();
        }
        assertThat(files.stream().map(Path::toString).filter(name -> name.endsWith(Maven.version() + ".jar")))
                .hasSizeGreaterThan(40)
                .allSatisfy(jar -> assertThat(List.of("-sources.jar", "-javadoc.jar"))
                        .allSatisfy(kind -> assertThat(Path.of(jar.replaceAll("\\.jar$", kind)))
                                .exists()));
        assertThat(files.stream().filter(file -> file.toString().endsWith(".pom")))
                .allSatisfy(file -> {
                    String pom = Files.readString(file);
                    assertThat(pom).contains("<name>");
                    if (!pom.contains("<artifactId>pinion</artifactId>")) {
                        assertThat(pom).contains("<description>", "<url>", "<licenses>", "<developers>", "<scm");
                    }
                });
    }

    /** A Karaf elsewhere installs features from there. */
    @Test
    void allBundlesOfTheFeaturesAreThere() throws IOException {
        Path features;
        try (Stream<Path> all = Files.walk(PUBLISHED)) {
            features = all.filter(file -> file.toString().endsWith("-features.xml"))
                    .findFirst()
                    .orElseThrow();
        }
        Matcher bundle = Pattern.compile("mvn:org\\.pinion/([^/<]+)/([^/<]+)<").matcher(Files.readString(features));
        assertThat(bundle.results())
                .hasSizeGreaterThan(40)
                .allSatisfy(one -> assertThat(PUBLISHED.resolve(
                                "org/pinion/%1$s/%2$s/%1$s-%2$s.jar".formatted(one.group(1), one.group(2))))
                        .exists());
    }
}
