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
package org.pinion.libp2p.boringssl;

/** The native library of TLS over TCP. Thread-safe. */
public final class BoringSslLibrary {
    private BoringSslLibrary() {}

    /**
     * Loads the library for this bundle, before Netty is asked whether there is one: in a framework it would load it for its own
     * bundle, whose class loader does not know the classes here. Does nothing where there is none for this machine.
     */
    public static void load() {
        String processor = "aarch64".equals(System.getProperty("os.arch")) ? "aarch_64" : "x86_64";
        try {
            System.loadLibrary("netty_tcnative_linux_" + processor);

        } catch (UnsatisfiedLinkError none) {
            // Netty looks for it too: on a plain class path it finds it, else it says that there is none
        }
    }
}
