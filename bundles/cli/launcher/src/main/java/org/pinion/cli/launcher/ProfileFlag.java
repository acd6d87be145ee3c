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

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.common.features.FeatureCatalog;
import picocli.CommandLine.Option;

/** The option {@code --profile} of the commands that create a configuration. */
public final class ProfileFlag {
    @Option(
            names = "--profile",
            description = "features of the new peer: minimal, classic, follower or full; by default full")
    private @Nullable String profile;

    /** For picocli. */
    public ProfileFlag() {}

    /** A copy of the environment in which the option has replaced its variable. */
    public Map<String, String> environment(Surroundings surroundings) {
        Map<String, String> environment = new HashMap<>(surroundings.environment());
        if (profile != null) {
            if (FeatureCatalog.profile(profile).isEmpty()) {
                throw new CommandFailed("choosing profile: \"" + profile + "\" must be one of "
                        + String.join(", ", FeatureCatalog.profiles()));
            }
            environment.put("CLUSTER_PROFILE", profile);
        }
        return environment;
    }
}
