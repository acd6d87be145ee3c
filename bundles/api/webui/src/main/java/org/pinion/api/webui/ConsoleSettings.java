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
package org.pinion.api.webui;

import java.util.Locale;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Requirement;
import org.pinion.spi.config.SectionValues;

/**
 * The section {@code api.webui}. Immutable.
 *
 * @param gateway where shared links lead, without a slash at the end; empty = the peer's own gateway
 * @param changes who may change settings and swap components
 */
record ConsoleSettings(String gateway, Changes changes) {
    /** Who may change settings and swap components. */
    enum Changes {
        /** Authenticated administrators; nobody while the REST API requires no authentication. */
        USERS,
        /** Whoever may call the REST API. */
        ANYONE,
        NOBODY
    }

    /**
     * What counts for a request.
     *
     * @param gateway as above
     * @param obstacle why settings may not be changed, and what to do about it; empty = they may
     */
    record Rules(String gateway, String obstacle) {
        /** Fails when settings may not be changed. */
        void requireChanges() {
            if (!obstacle.isEmpty()) {
                throw new ClusterException(ErrorCode.FORBIDDEN, obstacle);
            }
        }
    }

    /** Reads the section. */
    static ConsoleSettings of(SectionValues section) {
        return new ConsoleSettings(
                section.text("gateway_url").replaceAll("/+$", ""),
                Changes.valueOf(section.text("change_settings").toUpperCase(Locale.ROOT)));
    }

    /** The rules for a caller. */
    Rules rules(Caller caller) {
        if (!caller.meets(Requirement.ADMIN)) {
            return new Rules(gateway, "Only administrators see and change settings.");
        }
        return new Rules(
                gateway,
                switch (changes) {
                    case ANYONE -> "";
                    case NOBODY -> "Settings are read-only, because api.webui.change_settings is \"nobody\".";
                    case USERS ->
                        caller.isAuthenticated()
                                ? ""
                                : "Settings are read-only, because the REST API has no users. Create an administrator's token"
                                        + " under Users, or set api.webui.change_settings to \"anyone\" in service.json.";
                });
    }
}
