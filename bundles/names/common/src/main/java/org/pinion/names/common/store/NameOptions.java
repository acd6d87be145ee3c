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
package org.pinion.names.common.store;

import java.util.Map;
import org.pinion.common.site.HiddenFiles;
import org.pinion.names.common.store.Inheritance.Setting;
import org.pinion.spi.names.SiteOptions;
import org.pinion.toolkit.table.RowFields;

/** How a name is served, and which hidden files it publishes. */
public record NameOptions(SiteOptions site, HiddenFiles hidden) {
    static final NameOptions OF_NEW_NAME = new NameOptions(SiteOptions.ON, HiddenFiles.DEFAULT);

    /** For a name that is no site, or whose versions have no options stored. */
    public static final NameOptions OFF = new NameOptions(SiteOptions.OFF, HiddenFiles.DEFAULT);

    NameOptions inheritingFrom(NameOptions earlier, Inheritance inheritance) {
        return new NameOptions(
                new SiteOptions(
                        inheritance
                                .choose(Setting.CLEAN_URLS, site, earlier.site)
                                .cleanUrls(),
                        inheritance
                                .choose(Setting.NOT_FOUND_PAGE, site, earlier.site)
                                .notFoundPage()),
                inheritance.choose(Setting.HIDDEN, hidden, earlier.hidden));
    }

    static NameOptions read(Map<?, ?> row) {

        return new NameOptions(
                new SiteOptions(RowFields.flag(row, "clean_urls"), RowFields.flag(row, "not_found_page")),
                new HiddenFiles(RowFields.flag(row, "hidden"), RowFields.texts(row, "include")));
    }

    Map<String, Object> row() {
        return Map.of(
                "clean_urls",
                site.cleanUrls(),
                "not_found_page",
                site.notFoundPage(),
                "hidden",
                hidden.all(),
                "include",
                hidden.included());
    }
}
