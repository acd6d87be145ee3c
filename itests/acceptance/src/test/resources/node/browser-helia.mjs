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

// The page of BrowserHeliaTest. Its fragment is a CID followed by a multiaddress; it shows the file's SHA-256.
// Helia is assembled without routers, gateways and peer discovery, so it talks only to that address.
import { withBitswap } from '@helia/bitswap'
import { withLibp2pLight } from '@helia/libp2p'
import { unixfs } from '@helia/unixfs'
import { identify } from '@libp2p/identify'
import { noise } from '@libp2p/noise'
import { webSockets } from '@libp2p/websockets'
import { yamux } from '@libp2p/yamux'
import { multiaddr } from '@multiformats/multiaddr'
import { createHeliaLight } from 'helia'
import { CID } from 'multiformats/cid'

/**
 * @param {string} cid the file
 * @param {string} address the node that has it
 * @returns {Promise<string>} the SHA-256 of the file, in hex
 */
async function digestOf (cid, address) {
  const helia = withBitswap(withLibp2pLight(createHeliaLight(), {
    transports: [webSockets()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    // Browsers refuse loopback addresses by default.
    connectionGater: { denyDialMultiaddr: () => false },
    services: { identify: identify() }
  }))
  await helia.start()
  await helia.libp2p.dial(multiaddr(address))
  const file = new globalThis.Blob(await Array.fromAsync(unixfs(helia).cat(CID.parse(cid))))
  const digest = await globalThis.crypto.subtle.digest('SHA-256', await file.arrayBuffer())
  return Array.from(new Uint8Array(digest), byte => byte.toString(16).padStart(2, '0')).join('')
}

const [, cid, address] = globalThis.location.hash.match(/^#(\w+)(.*)/)
digestOf(cid, address).catch(String).then(text => { globalThis.document.querySelector('output').textContent = text })
