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
package org.pinion.spi.config.internal;

import java.util.List;

/**
 * The settings of this peer as an administrator of the cluster may change them without access to its machine. Unlike {@link LiveConfig}, it
 * refuses the keys of the machine's owner, and a change is applied and saved together or not at all. Any thread; blocks like {@link LiveConfig}.
 *
 * <p>A refusal that names a command has {@link #VALUE} in place of a value that is no secret, because messages are logged.
 */
public interface OwnSettings {
    /** Stands for the requested value in an advised command, directly after the key. */
    String VALUE = "VALUE";

    /** What a saved change does. */
    enum Effect {
        /** The peer runs with the value. */
        IN_FORCE,
        /** The value applies from the peer's next start. */
        NEEDS_RESTART,
        /** Nothing reads the value, for example because a feature is not installed. */
        NO_EFFECT,
        /** A component has not applied the value yet, or cannot open a listener. */
        UNCONFIRMED
    }

    /**
     * One key.
     *
     * @param running its value in the running peer, with its source
     * @param afterRestart the value as JSON that the next start brings; empty if it is the same
     */
    record Entry(ConfigFiles.Setting running, String afterRestart) {}

    /**
     * A saved change.
     *
     * @param changes the old and the new values in one line
     * @param warnings why it is not in force, and what it has exposed
     */
    record Saved(Effect effect, String changes, List<String> warnings) {
        /** Copies the warnings. */
        public Saved {
            warnings = List.copyOf(warnings);
        }
    }

    /**
     * Lists the keys of the running sections, without secrets.
     *
     * @param key a key, a group of keys or a section; empty for all
     * @throws org.pinion.spi.ClusterException {@code BAD_REQUEST} if no running section has it
     */
    List<Entry> list(String key);

    /** Throws what {@link #change} would, except for a component's refusal, and changes nothing. */
    void check(String key, String value, boolean servesCaller);

    /**
     * Applies an assignment, and saves it in service.json. Other unsaved changes stay unsaved.
     *
     * @param value as for {@link LiveConfig#set}
     * @param servesCaller whether the caller uses this peer's REST API, which the change must then leave reachable
     * @throws org.pinion.spi.ClusterException {@code BAD_REQUEST} if it is refused, and the previous value stays
     */
    Saved change(String key, String value, boolean servesCaller);
}
