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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.pinion.itests.testkit.ComponentBundle;

/** A third-party informer without a schema, which throws an exception if its key {@code station.id} is 0. */
final class StationInformer {
    private StationInformer() {}

    /** Builds it in {@code work} and puts it into {@code deploy}. It writes its station to {@code NAME.txt} in {@code work}. */
    static void deploy(String name, boolean hasModified, Path work, Path deploy) throws IOException {
        String source = """
                package %s;

                import java.nio.file.*;
                import java.util.*;
                import java.util.concurrent.*;

                public final class Station implements org.pinion.spi.informer.Informer {
                    public void configured(Map<String, Object> section) throws Exception {
                        String id = String.valueOf(section.get("station.id"));
                        Files.writeString(Path.of("%s"), id);
                        if (id.equals("0")) {
                            throw new IllegalArgumentException("there is no station 0");
                        }
                    }

                    public String name() { return "%1$s"; }
                    public java.time.Duration ttl() { return java.time.Duration.ofSeconds(30); }
                    public CompletionStage<List<Reading>> measure() { return CompletableFuture.completedFuture(List.of()); }
                }
                """.formatted(name, work.resolve(name + ".txt"));
        String component = """
                <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.3.0" name="org.pinion.informer.%s"
                    configuration-policy="require" activate="configured" %s>
                  <implementation class="%1$s.Station"/>
                  <service><provide interface="org.pinion.spi.informer.Informer"/></service>
                </scr:component>
                """.formatted(name, hasModified ? "modified=\"configured\"" : "");
        Path hidden = Files.createDirectories(deploy).resolve("." + name + ".jar");
        new ComponentBundle(name, "Station", source, "org.pinion.spi.informer", component)
                .write(work.resolve(name), hidden);
        Files.move(hidden, deploy.resolve(name + ".jar"));
    }
}
