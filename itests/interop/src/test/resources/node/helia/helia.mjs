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

// Runs one Helia node at a time for HeliaCases, which controls it over HTTP: node helia.mjs <port>.
// The node is assembled without Helia's HTTP routers and gateways, peer discovery, DHT, UPnP and AutoTLS,
// so it talks only to the peer that the test names.
import fs from 'node:fs/promises'
import http from 'node:http'
import path from 'node:path'
import { quic } from '@chainsafe/libp2p-quic'
import { withBitswap } from '@helia/bitswap'
import { libp2pDefaults, withLibp2pLight } from '@helia/libp2p'
import { unixfs } from '@helia/unixfs'
import * as dagPb from '@ipld/dag-pb'
import { identify, identifyPush } from '@libp2p/identify'
import { noise } from '@libp2p/noise'
import { ping } from '@libp2p/ping'
import { tcp } from '@libp2p/tcp'
import { tls } from '@libp2p/tls'
import { webSockets } from '@libp2p/websockets'
import { yamux } from '@libp2p/yamux'
import { multiaddr } from '@multiformats/multiaddr'
import { createHeliaLight } from 'helia'
import { CID } from 'multiformats/cid'

const TCP = '/ip4/127.0.0.1/tcp/0'
const defaults = libp2pDefaults()

/** @type {Record<string, [listen: string, transport: Function, encrypters: Function[], muxers: Function[]]>} */
const PROFILES = {
  noise: [TCP, tcp(), [noise()], [yamux()]],
  tls: [TCP, tcp(), [tls()], [yamux()]],
  ws: [`${TCP}/ws`, webSockets(), [noise()], [yamux()]],
  quic: ['/ip4/127.0.0.1/udp/0/quic-v1', quic({ ipv6: false }), [], []],
  default: [TCP, tcp(), defaults.connectionEncrypters, defaults.streamMuxers]
}

let helia

/**
 * @param {string} folder holds only files
 * @returns {AsyncGenerator<{path: string, content: Uint8Array}>} its files, for the importer
 */
async function * filesOf (folder) {
  for (const name of await fs.readdir(folder)) {
    yield { path: name, content: await fs.readFile(path.join(folder, name)) }
  }
}

/**
 * Fetches the blocks of a DAG in parallel. A listing would wait for one shard after another, and a pin takes seconds of CPU time.
 *
 * @param {CID} cid the root
 * @param {Set<string>} seen the CIDs that were requested already
 * @returns {Promise<void>} settles when Helia has all blocks
 */
async function fetchDag (cid, seen) {
  if (seen.has(cid.toString())) return
  seen.add(cid.toString())
  const block = Buffer.concat(await Array.fromAsync(helia.blockstore.get(cid)))
  if (cid.code === dagPb.code) {
    await Promise.all(dagPb.decode(block).Links.map(link => fetchDag(link.Hash, seen)))
  }
}

/** @type {Record<string, (query: Record<string, string>) => Promise<unknown>>} */
const COMMANDS = {
  async start ({ profile, idleMillis }) {
    const [listen, transport, connectionEncrypters, streamMuxers] = PROFILES[profile]
    helia = withBitswap(withLibp2pLight(createHeliaLight(), {
      addresses: { listen: [listen] },
      transports: [transport],
      connectionEncrypters,
      streamMuxers,
      services: { identify: identify(), identifyPush: identifyPush(), ping: ping() }
    }), idleMillis ? { messageReceiveTimeout: Number(idleMillis) } : {})
    await helia.start()
    return helia.libp2p.getMultiaddrs()[0].toString()
  },

  async stop () {
    await helia?.stop()
    return true
  },

  async dial ({ address }) {
    return (await helia.libp2p.dial(multiaddr(address))).id
  },

  async connections () {
    return helia.libp2p.getConnections().map(({ id, direction, encryption }) => ({ id, direction, encryption }))
  },

  async bitswapStreams () {
    return helia.libp2p.getConnections()
      .flatMap(connection => connection.streams)
      .filter(stream => stream.direction === 'inbound' && stream.protocol?.includes('bitswap'))
      .length
  },

  async addFile ({ from }) {
    return (await unixfs(helia).addBytes(await fs.readFile(from))).toString()
  },

  async addShardedDirectory ({ from }) {
    const options = { wrapWithDirectory: true, shardSplitThresholdBytes: 1 }
    const added = await Array.fromAsync(unixfs(helia).addAll(filesOf(from), options))
    return added.at(-1).cid.toString()
  },

  async type ({ cid }) {
    return (await unixfs(helia).stat(CID.parse(cid), { offline: true })).unixfs.type
  },

  async getFile ({ cid, to }) {
    await fs.writeFile(to, unixfs(helia).cat(CID.parse(cid)))
    return true
  },

  async getDirectory ({ cid }) {
    await fetchDag(CID.parse(cid), new Set())
    const files = {}
    const contents = {}
    for await (const entry of unixfs(helia).ls(CID.parse(cid), { offline: true })) {
      contents[entry.cid] ??= Buffer.concat(await Array.fromAsync(unixfs(helia).cat(entry.cid, { offline: true })))
      files[entry.name] = contents[entry.cid].toString()
    }
    return files
  }
}

http.createServer(async (request, response) => {
  const url = new URL(request.url, 'http://127.0.0.1')
  try {
    response.end(JSON.stringify(await COMMANDS[url.pathname.slice(1)](Object.fromEntries(url.searchParams))))
  } catch (error) {
    response.writeHead(500).end(String(error.stack))
  }
}).listen(Number(process.argv[2]), '127.0.0.1', () => console.log('ready'))
