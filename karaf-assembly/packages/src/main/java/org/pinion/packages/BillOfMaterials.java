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
package org.pinion.packages;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Properties;
import java.util.TreeMap;
import java.util.UUID;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.cyclonedx.Version;
import org.cyclonedx.exception.GeneratorException;
import org.cyclonedx.generators.BomGeneratorFactory;
import org.cyclonedx.model.Bom;
import org.cyclonedx.model.Component;
import org.cyclonedx.model.Hash;
import org.cyclonedx.model.License;
import org.cyclonedx.model.LicenseChoice;
import org.cyclonedx.model.Metadata;
import org.cyclonedx.model.license.Expression;
import org.cyclonedx.util.BomUtils;
import org.cyclonedx.util.LicenseResolver;
import org.jspecify.annotations.Nullable;
import org.pinion.packages.MavenRepository.Coordinates;

/** Writes down every library of the distribution, also those inside of bundles, and the Java runtime, as CycloneDX. */
public final class BillOfMaterials {
    private static final Pattern INSIDE = Pattern.compile("@([\\w.-]+)-\\$\\{([\\w.]+)}\\.jar!");
    /** It has more spellings than the resolver knows. */
    private static final Pattern APACHE = Pattern.compile("(?i)alv2|.*apache.*2\\.0.*");

    private final TreeMap<String, Component> components = new TreeMap<>();
    private final MavenRepository repository;

    private BillOfMaterials(MavenRepository repository) {
        this.repository = repository;
    }

    /**
     * Takes the distribution's folder, the Java runtime's, the project's, the local Maven repository, the time of the build
     * and the file to write.
     */
    public static void main(String[] arguments) throws IOException, GeneratorException {
        Path distribution = Path.of(arguments[0]);
        BillOfMaterials bill = new BillOfMaterials(new MavenRepository(Path.of(arguments[3])));
        bill.addJars(distribution);
        bill.addLibrariesInside(Path.of(arguments[2]));
        bill.addRuntime(Path.of(arguments[1]));

        Component itself = new Component();
        itself.setType(Component.Type.APPLICATION);
        itself.setName("pinion");
        itself.setVersion(bill.versionOf("org.pinion.spi"));
        itself.setBomRef("pinion");
        Metadata metadata = new Metadata();
        metadata.setComponent(itself);
        metadata.setTimestamp(Date.from(Instant.parse(arguments[4])));
        Bom bom = new Bom();
        bom.setMetadata(metadata);
        bom.setComponents(List.copyOf(bill.components.values()));
        byte[] stamp = Files.readAllBytes(distribution.resolve("lib/programs/stamp"));
        bom.setSerialNumber("urn:uuid:" + UUID.nameUUIDFromBytes(stamp));
        Files.writeString(
                Path.of(arguments[5]),
                BomGeneratorFactory.createJson(Version.VERSION_16, bom).toJsonString() + "\n");
    }

    private String versionOf(String artifact) {
        return components.values().stream()
                .filter(component -> component.getName().equals(artifact))
                .findFirst()
                .orElseThrow()
                .getVersion();
    }

    private void addJars(Path distribution) throws IOException {
        Path system = distribution.resolve("system");
        List<Path> jars;
        try (Stream<Path> files = Files.walk(distribution)) {
            jars = files.filter(file -> file.toString().endsWith(".jar"))
                    .filter(file -> !file.startsWith(distribution.resolve("lib/programs")))
                    .filter(file -> !file.startsWith(distribution.resolve("samples")))
                    .toList();
        }
        for (Path jar : jars) {
            Coordinates coordinates =
                    jar.startsWith(system) ? Coordinates.of(system.relativize(jar)) : describedIn(jar);
            Component component = add(coordinates);
            if (component.getLicenses() == null) {
                component.setLicenses(licences(named(jar)));
            }
            component.setHashes(BomUtils.calculateHashes(jar.toFile(), Version.VERSION_16).stream()
                    .filter(hash -> hash.getAlgorithm().equals(Hash.Algorithm.SHA_256.getSpec()))
                    .toList());
        }
    }

    private static Coordinates describedIn(Path jar) throws IOException {
        try (JarFile file = new JarFile(jar.toFile())) {
            String name = jar.getFileName().toString();
            for (JarEntry entry : (Iterable<JarEntry>) file.stream()::iterator) {
                if (entry.getName().matches("META-INF/maven/.*/pom\\.properties")) {
                    Properties about = new Properties();
                    try (InputStream in = file.getInputStream(entry)) {
                        about.load(in);
                    }
                    String artifact = about.getProperty("artifactId");
                    String version = about.getProperty("version");
                    if (name.equals(artifact + "-" + version + ".jar")) {
                        return new Coordinates(about.getProperty("groupId"), artifact, version);
                    }
                }
            }
        }
        throw new IllegalStateException(jar + " does not say what it is");
    }

    /** Adds the libraries that bundles embed, as their bnd.bnd lists them, and the one of the manual. */
    private void addLibrariesInside(Path project) throws IOException {
        String versions = Files.readString(project.resolve("pom.xml"));
        List<Path> descriptions;
        try (Stream<Path> files = Files.walk(project.resolve("bundles"))) {
            descriptions = files.filter(file -> file.endsWith("bnd.bnd")).toList();
        }
        for (Path description : descriptions) {
            Matcher inside = INSIDE.matcher(Files.readString(description));
            while (inside.find()) {
                add(repository.named(inside.group(1), property(versions, inside.group(2))));
            }
        }
        add(repository.named("fuse.js", property(versions, "fuse.version")));
    }

    private static String property(String pom, String name) {
        Matcher value = Pattern.compile("<" + Pattern.quote(name) + ">([^<]+)<").matcher(pom);
        if (!value.find()) {
            throw new IllegalStateException("pom.xml has no property " + name);
        }
        return value.group(1);
    }

    private void addRuntime(Path runtime) throws IOException {
        Properties release = new Properties();
        try (var in = Files.newBufferedReader(runtime.resolve("release"), StandardCharsets.UTF_8)) {
            release.load(in);
        }
        String version = release.getProperty("JAVA_VERSION").replace("\"", "");
        Component java = new Component();
        java.setType(Component.Type.PLATFORM);
        java.setName("openjdk");
        java.setVersion(version);
        java.setCpe("cpe:2.3:a:oracle:openjdk:" + version + ":*:*:*:*:*:*:*");
        java.setBomRef("openjdk");
        LicenseChoice licence = new LicenseChoice();
        licence.setExpression(new Expression("GPL-2.0-only WITH Classpath-exception-2.0"));
        java.setLicenses(licence);
        components.put("openjdk", java);
    }

    private Component add(Coordinates library) {
        String address = "pkg:maven/" + library.group() + "/" + library.artifact() + "@" + library.version();
        return components.computeIfAbsent(address, purl -> {
            Component component = new Component();
            component.setType(Component.Type.LIBRARY);
            component.setGroup(library.group());
            component.setName(library.artifact());
            component.setVersion(library.version());
            component.setPurl(purl + "?type=jar");
            component.setBomRef(purl);
            component.setLicenses(licences(repository.licences(library)));
            return component;
        });
    }

    /** The licence that a bundle names itself, with remarks behind a semicolon. */
    private static List<String> named(Path jar) throws IOException {
        try (JarFile file = new JarFile(jar.toFile())) {
            String header = file.getManifest().getMainAttributes().getValue("Bundle-License");
            return header == null
                    ? List.of()
                    : List.of(header.split(";", 2)[0].replace("\"", "").strip());
        }
    }

    /** Under their SPDX ids, where the names are known; null without any. */
    private static @Nullable LicenseChoice licences(List<String> names) {
        if (names.isEmpty()) {
            return null;
        }
        LicenseChoice licences = new LicenseChoice();
        for (String name : names) {
            String usual = APACHE.matcher(name).matches() ? "Apache-2.0" : name;
            LicenseChoice known = LicenseResolver.resolve(usual, false);
            if (known != null
                    && known.getLicenses() != null
                    && !known.getLicenses().isEmpty()) {
                licences.addLicense(known.getLicenses().get(0));
            } else {
                License named = new License();
                named.setName(name);
                licences.addLicense(named);
            }
        }
        return licences;
    }
}
