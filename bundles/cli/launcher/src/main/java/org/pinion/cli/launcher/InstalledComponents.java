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
package org.pinion.cli.launcher;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/** The components that a peer's bundles have, read from their jars without starting any. */
public final class InstalledComponents {
    private static final String OURS = "system/org/pinion";

    private final Set<String> pids = new HashSet<>();
    private final boolean isComplete;

    private InstalledComponents(List<Path> jars, boolean isComplete) throws IOException {
        this.isComplete = isComplete;
        for (Path jar : jars) {
            read(jar);
        }
    }

    /** Looks into the distribution and into {@code deploy/} of the peer's folder. */
    public static InstalledComponents of(Path folder) throws IOException {
        if (System.getProperty(KarafLauncher.HOME) == null) {
            return new InstalledComponents(List.of(), false); // a program without a distribution cannot know
        }
        List<Path> own = files(KarafLauncher.home().resolve(OURS));
        List<Path> dropped = files(folder.resolve("deploy"));
        // archives and lists of features bring what cannot be seen here
        boolean isComplete = dropped.stream().allMatch(file -> file.toString().endsWith(".jar"))
                && Files.notExists(folder.resolve("pinion/third-party-features"));
        return new InstalledComponents(
                Stream.concat(own.stream(), dropped.stream())
                        .filter(file -> file.toString().endsWith(".jar"))
                        .toList(),
                isComplete);
    }

    /** Whether no component takes a configuration, as far as one can know. */
    public boolean lacks(String pid) {
        return isComplete && !pids.contains(pid);
    }

    private static List<Path> files(Path folder) throws IOException {
        return Files.isDirectory(folder) ? Folders.files(folder) : List.of();
    }

    private void read(Path file) throws IOException {
        try (JarFile jar = new JarFile(file.toFile())) {
            Manifest manifest = jar.getManifest();
            String components =
                    manifest == null ? null : manifest.getMainAttributes().getValue("Service-Component");
            if (components == null) {
                return;
            }
            for (String name : components.split(",")) {
                String pattern = name.strip();
                List<ZipEntry> entries = pattern.endsWith("*.xml")
                        ? jar.stream()
                                .filter(entry -> entry.getName().startsWith(pattern.replace("*.xml", ""))
                                        && entry.getName().endsWith(".xml"))
                                .map(ZipEntry.class::cast)
                                .toList()
                        : Stream.ofNullable(jar.getEntry(pattern)).toList();
                for (ZipEntry entry : entries) {
                    try (InputStream in = jar.getInputStream(entry)) {
                        describe(in);
                    }
                }
            }
        } catch (XMLStreamException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
    }

    private void describe(InputStream in) throws XMLStreamException {
        XMLInputFactory factory = XMLInputFactory.newFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        XMLStreamReader xml = factory.createXMLStreamReader(in);
        while (xml.hasNext()) {
            if (xml.next() == XMLStreamReader.START_ELEMENT
                    && xml.getLocalName().equals("component")) {
                String name = xml.getAttributeValue(null, "name");
                String taken = xml.getAttributeValue(null, "configuration-pid");
                for (String pid : (taken == null ? "$" : taken).split("\\s+")) {
                    pids.add(pid.equals("$") && name != null ? name : pid);
                }
            }
        }
    }
}
