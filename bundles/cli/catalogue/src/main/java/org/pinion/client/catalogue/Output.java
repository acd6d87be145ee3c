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
package org.pinion.client.catalogue;

/** Where a command prints to: a terminal, a file or a pipe. For one thread. */
public interface Output {
    /** Prints lines, which appear as they come. What others wrote in them cannot command a terminal. */
    void print(String text);

    /** Prints text of our own as it is, control sequences included. */
    void raw(String text);

    /** Writes bytes as they are. */
    void write(byte[] data, int offset, int length);

    /** Brings everything out; ends the run when nobody is there any more, as behind {@code | head}. */
    void flush();

    /** What follows has no end: it is shown as it comes, without a stop after each screen. */
    void endless();

    /** Whether somebody sees it. */
    boolean isTerminal();

    /** Whether statuses have colours. */
    boolean colours();

    /** Width of the terminal; 0 = no limit. */
    int columns();

    /** Height of the terminal; 0 = not known. */
    int lines();
}
