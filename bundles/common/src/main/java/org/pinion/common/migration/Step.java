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
package org.pinion.common.migration;

/**
 * The migrations, in the order of their numbers. Once a step is released, new ones are only appended.
 *
 * <p>A step may stop after any batch and run again. It must also leave current rows as they are, because a salvage can lose the store's number.
 */
enum Step {
    /** It changes no row, but its number keeps 0.4.0 and earlier releases from opening a store that is half converted. */
    CLOSE_TO_EARLIER_RELEASES("closing it to earlier releases"),
    DELETE_UNUSED_ROWS("deleting the rows that only earlier releases read"),
    CONVERT_LAYOUT_MARKS("converting the marks of its layouts"),
    INDEX_TRASH("indexing the trash"),
    ADD_DOTS_TO_RECORD_LOG("converting the change log of the cluster records"),
    CONVERT_MEMBER_LIST("converting the list of members"),
    UPGRADE_RECORDS("converting the cluster records"),
    DELETE_UNUSED_INDEXES("deleting the indexes that nothing reads");

    /** The numbers below it were the formats of 0.4.0 and earlier releases. */
    static final int FIRST = 7;

    private final String description;

    Step(String description) {
        this.description = description;
    }

    int number() {
        return FIRST + ordinal();
    }

    String description() {
        return description;
    }

    /** A switch loads the class of a step only when it runs. */
    void apply(Rewriter rows) {
        switch (this) {
            case CLOSE_TO_EARLIER_RELEASES -> {}
            case DELETE_UNUSED_ROWS -> UnusedRows.delete(rows);
            case CONVERT_LAYOUT_MARKS -> LayoutMarks.convert(rows);
            case INDEX_TRASH -> new TrashIndexing(rows).run();
            case ADD_DOTS_TO_RECORD_LOG -> RecordLogDots.add(rows);
            case CONVERT_MEMBER_LIST -> MemberIds.convert(rows);
            case UPGRADE_RECORDS -> RecordUpgrades.upgradeStored(rows);
            case DELETE_UNUSED_INDEXES -> UnusedRows.deleteIndexes(rows);
        }
    }
}
