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
package org.pinion.spi.names;

import java.util.concurrent.CompletableFuture;
import org.pinion.ipld.dag.path.IpfsPath;

/**
 * An IPFS node that looks up DNSLinks with its own DNS settings, as Kubo does. Components use {@link NameResolver}
 * instead. Any thread; never blocks.
 */
public interface DnsLinkSource {
    /** Returns the value of a domain's DNSLink, which can be another name. Fails as {@link NameResolver} does. */
    CompletableFuture<IpfsPath> dnsLink(String domain);
}
