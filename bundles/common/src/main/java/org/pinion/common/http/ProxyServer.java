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
package org.pinion.common.http;

/**
 * An HTTP or SOCKS proxy.
 *
 * @param scheme {@code http}, {@code https} or {@code socks5}
 * @param host name or address, without brackets
 * @param port its TCP port
 * @param user {@code user:password}; empty if the proxy needs no credentials
 */
public record ProxyServer(String scheme, String host, int port, String user) {
    /** The host as it stands in a URL. */
    public String urlHost() {
        return host.indexOf(':') < 0 ? host : "[" + host + "]";
    }
}
