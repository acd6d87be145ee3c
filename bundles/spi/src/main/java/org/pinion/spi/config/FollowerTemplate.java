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
package org.pinion.spi.config;

import java.util.List;

/**
 * The configuration that a cluster publishes for its followers.
 *
 * @param json a complete service.json, indented, without a final line break. It contains the cluster secret, but no
 *     private keys and no API credentials
 * @param warnings what the cluster's operator should check before publishing it, one line each
 */
public record FollowerTemplate(String json, List<String> warnings) {
    /** Copies the warnings. */
    public FollowerTemplate {
        warnings = List.copyOf(warnings);
    }

    /** Leaves out the JSON, which contains the cluster secret. */
    @Override
    public String toString() {
        return "FollowerTemplate[warnings=" + warnings + "]";
    }
}
