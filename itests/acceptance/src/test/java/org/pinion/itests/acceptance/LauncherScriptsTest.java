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
package org.pinion.itests.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Program;

/** The shell scripts on other machines: with the bash of macOS, with shims for Java, without RocksDB, with few CPUs. */
class LauncherScriptsTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final String SERVICE = "ipfs-cluster-service";

    /** Features that bash gained after 3.2, by name. */
    private static final Map<String, String> NEWER_BASH = Map.of(
            "variables", "\\b(BASH_CMDS|BASH_ALIASES|BASHPID|EPOCHSECONDS|EPOCHREALTIME|SRANDOM)\\b",
            "builtins", "\\b(mapfile|readarray|coproc|wait -[nfp])\\b",
            "attributes", "\\b(declare|local|typeset) -[a-z]*[Aglnu]",
            "options", "\\bshopt .*\\b(globstar|lastpipe|inherit_errexit)\\b",
            "negative subscripts", "\\$\\{\\w+\\[-\\d",
            "case conversion and transformation", "\\$\\{\\w+(\\[[^]]*])?(,|\\^|@[A-Za-z]})",
            "operators", "&>>|\\|&|;;&|\\[\\[? -v ",
            "named file descriptors", "(^|\\s)\\{\\w+}[<>]",
            "time formats of printf", "%\\([^)]*\\)T");

    @TempDir
    Path folder;

    @Test
    void noScriptNeedsANewerBashThanThatOfMacOs() throws IOException {
        List<Path> scripts = new ArrayList<>(List.of(ROOT.resolve("pinion"), ROOT.resolve(".ci/run")));
        for (String tree :
                List.of(".ci", "etc", "karaf-assembly/src/main/bin", "karaf-assembly/packages/src/main/sh")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(tree))) {
                files.filter(file -> !file.toString().contains("node_modules") && Files.isRegularFile(file))
                        .filter(file -> file.toString().endsWith(".sh")
                                || file.getParent().endsWith("bin"))
                        .forEach(scripts::add);
            }
        }
        List<String> findings = new ArrayList<>();
        for (Path script : scripts) {
            for (String line : Files.readAllLines(script)) {
                NEWER_BASH.forEach((feature, pattern) -> {
                    if (!line.strip().startsWith("#")
                            && Pattern.compile(pattern).matcher(line).find()) {
                        findings.add(ROOT.relativize(script) + ": " + feature + ": " + line.strip());
                    }
                });
            }
        }
        assertThat(scripts).hasSizeGreaterThan(10);
        assertThat(findings).isEmpty();
    }

    private Path script(String name, String text) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + text + "\n");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** Like those of jenv and mise, the shim is a link to a program that dispatches on the name that it is called with. */
    @Test
    void aShimOnThePathIsCalledByItsOwnName() throws IOException {
        Path manager = script("manager", "exec '" + System.getProperty("java.home") + "'/bin/\"${0##*/}\" \"$@\"");
        Path shims = Files.createDirectories(folder.resolve("shims"));
        Files.createSymbolicLink(shims.resolve("java"), manager);
        // A cache that cannot be created keeps the run from building a class archive in the background.
        Map<String, String> environment = Map.of(
                "JAVA_HOME", "", "PATH", shims + ":" + System.getenv("PATH"), "XDG_CACHE_HOME", manager.toString());

        assertThat(Program.ours(environment, folder, "ipfs-cluster-ctl", "--version")
                        .expectSuccess())
                .contains("pinion");
    }

    @Test
    void initChoosesMvStoreWhereRocksDbHasNoLibrary() throws IOException {
        Map<String, String> powerPc =
                Map.of("JAVA_TOOL_OPTIONS", "-Dos.arch=ppc64le", "IPFS_CLUSTER_PATH", folder.toString());

        Program.Result raft = Program.ours(powerPc, folder, SERVICE, "init", "--consensus", "raft");
        assertThat(raft.err()).contains("RocksDB has no native library for", "ppc64le", "using the datastore mvstore");
        assertThat(Files.readString(folder.resolve("service.json"))).contains("\"mvstore\"");

        Program.ours(powerPc, folder, "ipfs-cluster-follow", "one", "init", "example.org")
                .expectSuccess();
        assertThat(Files.readString(folder.resolve("one/local.json"))).contains("\"mvstore\"");
    }

    /** The options that a daemon gets on a machine with two CPUs, from a JDK whose launcher only prints them. */
    private List<String> daemonOptions(String compiler) throws IOException {
        Path java = script("jdk/bin/java", "printf '%s\\n' \"$@\"");
        Files.writeString(folder.resolve("jdk/release"), "JAVA_VERSION=\"17\"\n");
        script("tools/nproc", "echo 2");
        Map<String, String> environment = new HashMap<>();
        environment.put("JAVA_HOME", folder.resolve("jdk").toString());
        environment.put("PATH", folder.resolve("tools") + ":" + System.getenv("PATH"));
        environment.put("XDG_CACHE_HOME", java.toString());
        environment.put("PINION_COMPILER", compiler);
        return Program.ours(environment, folder, SERVICE, "daemon")
                .expectSuccess()
                .lines()
                .toList();
    }

    @Test
    void theFormerChoiceOfACompilerIsAcceptedWithoutEffect() throws IOException {
        assertThat(daemonOptions(""))
                .contains("daemon")
                .isEqualTo(daemonOptions("quick"))
                .isEqualTo(daemonOptions("full"));
    }

    @Test
    void everyClassPatternOfTheCompilerOptionsMatchesAClass() throws IOException {
        List<String> classes = classFiles();
        List<String> patterns = daemonOptions("").stream()
                .filter(option -> option.startsWith("-XX:CompileCommand=") && option.contains("::"))
                .map(option -> option.substring(option.indexOf(',') + 1, option.indexOf("::")))
                .toList();

        assertThat(patterns).hasSize(5).allSatisfy(pattern -> {
            Pattern file = Pattern.compile(pattern.replace('.', '/').replace("*", ".*") + "\\.class");
            assertThat(classes.stream().anyMatch(file.asMatchPredicate()))
                    .as(pattern)
                    .isTrue();
        });
    }

    /** Those of the distribution and of the JDK's base module. */
    private static List<String> classFiles() throws IOException {
        List<String> names = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Program.distribution().resolve("system"))) {
            for (Path jar :
                    files.filter(file -> file.toString().endsWith(".jar")).toList()) {
                try (ZipFile zip = new ZipFile(jar.toFile())) {
                    zip.stream().map(ZipEntry::getName).forEach(names::add);
                }
            }
        }
        Path base = FileSystems.getFileSystem(URI.create("jrt:/")).getPath("/modules/java.base");
        try (Stream<Path> files = Files.walk(base)) {
            files.forEach(file -> names.add(base.relativize(file).toString()));
        }
        return names;
    }
}
