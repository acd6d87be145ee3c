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
package org.pinion.client.catalogue.importing;

/** Receives the results of an import, on the thread that runs it. */
public interface ImportListener {
    /** What became of a pin. */
    enum Result {
        /** It has arrived in this run. */
        IMPORTED,
        /** The cluster had it before. */
        PRESENT,
        /** A dry run would import it. */
        PLANNED,
        /** The source lists its CID more than once, and the cluster has one pin for each CID. */
        DUPLICATE,
        /** It has not arrived. These are reported last. */
        FAILED
    }

    /** Reports a pin; {@code detail} is the reason of a failure, a remark, or empty. */
    void result(Result result, String cid, String name, String detail);

    /** Reports something that may have kept pins out of the source's listing. */
    void incomplete(String reason);

    /** Called often, with a description of the current phase and the bytes uploaded so far. */
    void progress(String phase, long bytes);
}
