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
package org.pinion.config.live;

import org.pinion.spi.config.internal.BackupSettings;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.config.internal.FollowerShare;
import org.pinion.spi.config.internal.JoinSettings;
import org.pinion.spi.privacy.Privacy;

/** The cluster section as the other components get it. */
record PublishedClusterConfig(
        ClusterSettings settings,
        BackupSettings backups,
        FollowerShare share,
        Privacy privacy,
        boolean relays,
        boolean mapsPorts,
        boolean prefersTls,
        boolean acceptsPlugins,
        JoinSettings joining,
        boolean configuresAuthenticator,
        boolean hasApiPasswords)
        implements ClusterConfig {}
