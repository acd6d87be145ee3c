<?xml version="1.0" encoding="UTF-8"?>
<!--
  One feature for each component (pinion-<type>-<implementation>) and for each third-party library, and the groups and
  profiles, which only list other features. The distribution boots the features that a peer's configuration chooses one by one,
  so that each can be uninstalled by itself. ./pinion pages derives the table of FeatureCatalog from this file.

  A feature depends on the features that provide the mandatory services of its bundles, not on components that can be
  swapped. The build verifies that each feature resolves alone. Every feature has a description, which feature:list shows.

  Start levels: 40 libraries, 50 values and contracts, 60 configuration and supervision, 70 providers, 80 the APIs, 90 the
  shell, so that the APIs respond as early as possible.
-->
<features name="pinion-${project.version}" xmlns="http://karaf.apache.org/xmlns/features/v1.6.0">

  <!-- third party -->
  <feature name="pinion-bouncycastle" description="Bouncy Castle: ciphers, hashes and curves that the JDK lacks" version="${bouncycastle.version}">
    <bundle start-level="40" dependency="true">mvn:org.bouncycastle/bcprov-jdk18on/${bouncycastle.version}</bundle>
  </feature>
  <feature name="pinion-bouncycastle-pkix" description="Bouncy Castle PKIX: reads PEM certificates and keys" version="${bouncycastle.version}">
    <feature>pinion-bouncycastle</feature>
    <bundle start-level="40" dependency="true">mvn:org.bouncycastle/bcutil-jdk18on/${bouncycastle.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:org.bouncycastle/bcpkix-jdk18on/${bouncycastle.version}</bundle>
  </feature>
  <feature name="pinion-jackson" description="Jackson's streaming JSON parser and generator" version="${jackson.version}">
    <bundle start-level="40" dependency="true">mvn:com.fasterxml.jackson.core/jackson-core/${jackson.version}</bundle>
  </feature>
  <feature name="pinion-msgpack" description="MessagePack, the encoding of RPC calls and metrics" version="${msgpack.version}">
    <bundle start-level="40" dependency="true">mvn:org.msgpack/msgpack-core/${msgpack.version}</bundle>
  </feature>
  <feature name="pinion-commons-io" description="Commons IO, which reads byte-order marks" version="${commons-io.version}">
    <bundle start-level="40" dependency="true">mvn:commons-io/commons-io/${commons-io.version}</bundle>
  </feature>
  <feature name="pinion-fastcsv" description="FastCSV, which reads lists of pins" version="${fastcsv.version}">
    <bundle start-level="40" dependency="true">mvn:de.siegmar/fastcsv/${fastcsv.version}</bundle>
  </feature>
  <feature name="pinion-nimbus" description="Nimbus JOSE + JWT, which validates the tokens of OpenID Connect" version="${nimbus.version}">
    <bundle start-level="40" dependency="true">mvn:com.nimbusds/nimbus-jose-jwt/${nimbus.version}</bundle>
  </feature>
  <feature name="pinion-bucket4j" description="Bucket4j, which limits the rate of failed logins" version="${bucket4j.version}">
    <bundle start-level="40" dependency="true">mvn:com.bucket4j/bucket4j_jdk17-core/${bucket4j.version}</bundle>
  </feature>
  <feature name="pinion-caffeine" description="Caffeine, which caches names and the gateway's lookups" version="${caffeine.version}">
    <bundle start-level="40" dependency="true">mvn:com.github.ben-manes.caffeine/caffeine/${caffeine.version}</bundle>
  </feature>
  <feature name="pinion-dnsjava" description="dnsjava, which looks up DNSLink records with their TTL" version="${dnsjava.version}">
    <bundle start-level="40" dependency="true">mvn:dnsjava/dnsjava/${dnsjava.version}</bundle>
  </feature>
  <feature name="pinion-snakeyaml" description="SnakeYAML Engine, which reads the header of a denylist" version="${snakeyaml.version}">
    <bundle start-level="40" dependency="true">mvn:org.snakeyaml/snakeyaml-engine/${snakeyaml.version}</bundle>
  </feature>
  <feature name="pinion-libp2p-boringssl" description="BoringSSL for libp2p TLS connections on Linux" version="${project.version}">
    <bundle start-level="40">mvn:org.pinion/org.pinion.libp2p.boringssl/${project.version}</bundle>
  </feature>
  <feature name="pinion-netty" description="Netty, the socket layer of libp2p" version="${netty.version}">
    <!-- Netty's handlers are wired to it only if it is there before them. -->
    <feature>pinion-libp2p-boringssl</feature>
    <bundle start-level="40" dependency="true">mvn:io.netty/netty-common/${netty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:io.netty/netty-buffer/${netty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:io.netty/netty-resolver/${netty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:io.netty/netty-transport/${netty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:io.netty/netty-transport-native-unix-common/${netty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:io.netty/netty-codec-base/${netty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:io.netty/netty-codec-compression/${netty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:io.netty/netty-codec-http/${netty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:io.netty/netty-handler/${netty.version}</bundle>
  </feature>
  <feature name="pinion-protobuf" description="Protocol Buffers runtime" version="${protobuf.version}">
    <bundle start-level="40" dependency="true">mvn:com.google.protobuf/protobuf-java/${protobuf.version}</bundle>
  </feature>
  <feature name="pinion-jetty" description="Jetty's I/O and HTTP libraries" version="${jetty.version}">
    <feature>pinion-scr</feature>
    <bundle start-level="40" dependency="true">mvn:org.eclipse.jetty/jetty-util/${jetty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:org.eclipse.jetty/jetty-io/${jetty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:org.eclipse.jetty/jetty-http/${jetty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:org.eclipse.jetty.http2/jetty-http2-hpack/${jetty.version}</bundle>
    <bundle start-level="45">mvn:org.pinion/org.pinion.api.http2/${project.version}</bundle>
  </feature>
  <feature name="pinion-jetty-gzip" description="Jetty's gzip compression" version="${jetty.version}">
    <feature>pinion-jetty</feature>
    <bundle start-level="40" dependency="true">mvn:org.eclipse.jetty.compression/jetty-compression-common/${jetty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:org.eclipse.jetty.compression/jetty-compression-gzip/${jetty.version}</bundle>
  </feature>
  <feature name="pinion-jetty-client" description="Jetty HTTP client" version="${jetty.version}">
    <feature>pinion-jetty-gzip</feature>
    <bundle start-level="40" dependency="true">mvn:org.eclipse.jetty/jetty-alpn-client/${jetty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:org.eclipse.jetty/jetty-client/${jetty.version}</bundle>
  </feature>
  <feature name="pinion-jetty-server" description="Jetty HTTP/1.1 and HTTP/2 server" version="${jetty.version}">
    <feature>pinion-jetty</feature>
    <bundle start-level="40" dependency="true">mvn:org.eclipse.jetty/jetty-server/${jetty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:org.eclipse.jetty/jetty-alpn-server/${jetty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:org.eclipse.jetty/jetty-alpn-java-server/${jetty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:org.eclipse.jetty.http2/jetty-http2-common/${jetty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:org.eclipse.jetty.http2/jetty-http2-server/${jetty.version}</bundle>
  </feature>

  <!-- Karaf's own, without what a headless peer never uses, and started after everything else. -->
  <feature name="pinion-scr" description="Felix SCR, the runtime of Declarative Services" version="${karaf.version}">
    <bundle start-level="30" dependency="true">mvn:org.osgi/org.osgi.service.component/1.5.1</bundle>
    <bundle start-level="30">mvn:org.apache.felix/org.apache.felix.scr/2.2.6</bundle>
  </feature>
  <feature name="pinion-shell" description="Karaf's shell with its bundle, config, feature, log, service and system commands" version="${karaf.version}">
    <library export="true" delegate="true" type="boot">mvn:org.apache.karaf.jaas/org.apache.karaf.jaas.boot/${karaf.version}</library>
    <bundle start-level="90">mvn:org.jline/jline/${jline.version}</bundle>
    <bundle start-level="90">mvn:org.apache.karaf.shell/org.apache.karaf.shell.core/${karaf.version}</bundle>
    <bundle start-level="90">mvn:org.apache.karaf.shell/org.apache.karaf.shell.commands/${karaf.version}</bundle>
    <bundle start-level="90">mvn:org.apache.karaf.bundle/org.apache.karaf.bundle.core/${karaf.version}</bundle>
    <bundle start-level="90">mvn:org.apache.karaf.config/org.apache.karaf.config.command/${karaf.version}</bundle>
    <bundle start-level="90">mvn:org.apache.karaf.features/org.apache.karaf.features.command/${karaf.version}</bundle>
    <bundle start-level="90">mvn:org.apache.karaf.service/org.apache.karaf.service.core/${karaf.version}</bundle>
    <!-- Before the components, so that log:display has the entries of the start. -->
    <bundle start-level="55">mvn:org.apache.karaf.log/org.apache.karaf.log.core/${karaf.version}</bundle>
    <bundle start-level="90">mvn:org.apache.karaf.system/org.apache.karaf.system.core/${karaf.version}</bundle>
  </feature>

  <!-- values and contracts -->
  <feature name="pinion-contracts" description="The Java interfaces and value types that components are written against" version="${project.version}">
    <feature>pinion-scr</feature>
    <feature>pinion-bouncycastle</feature>
    <feature>pinion-protobuf</feature>
    <feature>pinion-commons-io</feature>
    <bundle start-level="50">mvn:org.pinion/org.pinion.ipld.multiformats/${project.version}</bundle>
    <bundle start-level="50">mvn:org.pinion/org.pinion.ipld.dag/${project.version}</bundle>
    <bundle start-level="50">mvn:org.pinion/org.pinion.spi/${project.version}</bundle>
    <bundle start-level="50">mvn:org.pinion/org.pinion.libp2p.api/${project.version}</bundle>
    <bundle start-level="50">mvn:org.pinion/org.pinion.common/${project.version}</bundle>
  </feature>

  <!-- components; a capability names services that a bundle registers without the component runtime -->
  <feature name="pinion-exec" description="The bounded thread pools and timers of all components" version="${project.version}">
    <feature>pinion-contracts</feature>
    <bundle start-level="55">mvn:org.pinion/org.pinion.exec/${project.version}</bundle>
  </feature>
  <feature name="pinion-json" description="The JSON of pins and of documents" version="${project.version}">
    <feature>pinion-contracts</feature>
    <feature>pinion-jackson</feature>
    <bundle start-level="40" dependency="true">mvn:com.fasterxml.jackson.core/jackson-annotations/${jackson.annotations.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:com.fasterxml.jackson.core/jackson-databind/${jackson.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:com.fasterxml.jackson.jr/jackson-jr-objects/${jackson.version}</bundle>
    <bundle start-level="50">mvn:org.pinion/org.pinion.json/${project.version}</bundle>
  </feature>
  <feature name="pinion-toolkit" description="Jobs, tables, queries and guards, on which features are built" version="${project.version}">
    <details>Also uses, if installed: pinion-access-users, pinion-api-content, pinion-consensus-raft, pinion-events, pinion-maintenance-sizes, pinion-policy</details>
    <feature>pinion-json</feature>
    <bundle start-level="50">mvn:org.pinion/org.pinion.toolkit/${project.version}</bundle>
  </feature>
  <feature name="pinion-config" description="Reads and validates service.json, and applies changes to the running peer" version="${project.version}">
    <details>Also uses, if installed: pinion-names-resolver</details>
    <feature>pinion-exec</feature>
    <feature>pinion-json</feature>
    <bundle start-level="60">mvn:org.pinion/org.pinion.config/${project.version}</bundle>
    <capability>osgi.service;effective:=active;objectClass:List&lt;String&gt;="org.pinion.spi.config.internal.ClusterConfig,org.pinion.spi.config.internal.ClusterSecretStore,org.pinion.spi.config.internal.LiveConfig,org.pinion.spi.config.PeerFolder,org.pinion.spi.config.Secrets,org.pinion.spi.privacy.LocalPrivacy"</capability>
  </feature>
  <feature name="pinion-events" description="The event log that bundles publish to and read" version="${project.version}">
    <feature>pinion-config</feature>
    <bundle start-level="60">mvn:org.pinion/org.pinion.events/${project.version}</bundle>
  </feature>
  <feature name="pinion-supervision" description="Deploys plugins, reports the state of components, and stops a peer that cannot start" version="${project.version}">
    <feature>pinion-config</feature>
    <feature>pinion-exec</feature>
    <feature>pinion-toolkit</feature>
    <bundle start-level="60">mvn:org.pinion/org.pinion.supervision/${project.version}</bundle>
  </feature>
  <feature name="pinion-datastore-rocksdb-engine" description="RocksDB with its native libraries" version="${project.version}">
    <bundle start-level="40">mvn:org.pinion/org.pinion.datastore.rocksdb-engine/${project.version}</bundle>
  </feature>
  <feature name="pinion-datastore-rocksdb" description="Datastore on RocksDB (the default)" version="${project.version}">
    <feature>pinion-config</feature>
    <feature>pinion-datastore-rocksdb-engine</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.datastore.rocksdb/${project.version}</bundle>
  </feature>
  <feature name="pinion-datastore-mvstore" description="Datastore on H2 MVStore, in pure Java" version="${project.version}">
    <feature>pinion-config</feature>
    <bundle start-level="40" dependency="true">mvn:com.h2database/h2-mvstore/${h2.version}</bundle>
    <bundle start-level="70">mvn:org.pinion/org.pinion.datastore.mvstore/${project.version}</bundle>
  </feature>
  <feature name="pinion-libp2p-quic" description="The QUIC codec of libp2p with its native libraries" version="${project.version}">
    <feature>pinion-netty</feature>
    <bundle start-level="40">mvn:org.pinion/org.pinion.libp2p.quic/${project.version}</bundle>
  </feature>
  <feature name="pinion-libp2p-host" description="The libp2p host: transports, encryption, multiplexing and NAT traversal" version="${project.version}">
    <feature>pinion-contracts</feature>
    <feature>pinion-libp2p-quic</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.libp2p.host/${project.version}</bundle>
  </feature>
  <feature name="pinion-libp2p-gossipsub" description="GossipSub, publish and subscribe between peers" version="${project.version}">
    <feature>pinion-exec</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.libp2p.gossipsub/${project.version}</bundle>
  </feature>
  <feature name="pinion-libp2p-bitswap" description="Bitswap, the block exchange of IPFS" version="${project.version}">
    <feature>pinion-exec</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.libp2p.bitswap/${project.version}</bundle>
  </feature>
  <feature name="pinion-libp2p-kad" description="The Kademlia DHT for peer and content routing" version="${project.version}">
    <feature>pinion-exec</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.libp2p.kad/${project.version}</bundle>
  </feature>
  <feature name="pinion-libp2p-mdns" description="Peer discovery on the local network by multicast DNS" version="${project.version}">
    <feature>pinion-exec</feature>
    <bundle start-level="85">mvn:org.pinion/org.pinion.libp2p.mdns/${project.version}</bundle>
  </feature>
  <feature name="pinion-cluster" description="The core of a peer: pinning, allocation, membership, status and health" version="${project.version}">
    <details>Also uses, if installed: pinion-access-audit, pinion-access-keyring, pinion-access-remote, pinion-buckets, pinion-consensus-raft, pinion-ipfsconnector-embedded, pinion-libp2p-mdns, pinion-maintenance-placement, pinion-maintenance-repair, pinion-maintenance-sizes, pinion-maintenance-trash, pinion-policy</details>
    <feature>pinion-config</feature>
    <feature>pinion-exec</feature>
    <feature>pinion-libp2p-host</feature>
    <feature>pinion-libp2p-gossipsub</feature>
    <feature>pinion-toolkit</feature>
    <bundle start-level="75">mvn:org.pinion/org.pinion.cluster/${project.version}</bundle>
    <capability>osgi.service;effective:=active;objectClass:List&lt;String&gt;="org.pinion.libp2p.api.Host,org.pinion.libp2p.api.PubSub"</capability>
  </feature>
  <feature name="pinion-rpc" description="Remote procedure calls between cluster peers" version="${project.version}">
    <feature>pinion-cluster</feature>
    <feature>pinion-msgpack</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.rpc/${project.version}</bundle>
  </feature>
  <feature name="pinion-state" description="The pin set with its indexes, export and import" version="${project.version}">
    <details>Also uses, if installed: pinion-access-keyring, pinion-maintenance-sizes, pinion-names-publisher</details>
    <feature>pinion-contracts</feature>
    <feature>pinion-exec</feature>
    <feature>pinion-json</feature>
    <feature>pinion-toolkit</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.state/${project.version}</bundle>
  </feature>
  <feature name="pinion-consensus-common" description="What the consensus components share, and the swap between them" version="${project.version}">
    <feature>pinion-exec</feature>
    <feature>pinion-toolkit</feature>
    <bundle start-level="50">mvn:org.pinion/org.pinion.consensus.common/${project.version}</bundle>
    <bundle start-level="60">mvn:org.pinion/org.pinion.consensus.swap/${project.version}</bundle>
  </feature>
  <feature name="pinion-consensus-crdt" description="CRDT consensus: eventually consistent, writable without a quorum" version="${project.version}">
    <feature>pinion-cluster</feature>
    <feature>pinion-consensus-common</feature>
    <feature>pinion-libp2p-bitswap</feature>
    <feature>pinion-state</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.consensus.crdt/${project.version}</bundle>
  </feature>
  <feature name="pinion-consensus-raft" description="Raft consensus: linearizable writes that need a quorum" version="${project.version}">
    <feature>pinion-cluster</feature>
    <feature>pinion-consensus-common</feature>
    <feature>pinion-state</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.consensus.raft/${project.version}</bundle>
  </feature>
  <feature name="pinion-pintracker-common" description="The library that the pin trackers share" version="${project.version}">
    <details>Also uses, if installed: pinion-ipfsconnector-embedded, pinion-maintenance-failures, pinion-maintenance-trash</details>
    <feature>pinion-toolkit</feature>
    <bundle start-level="50">mvn:org.pinion/org.pinion.pintracker.common/${project.version}</bundle>
  </feature>
  <feature name="pinion-pintracker-stateless" description="The default pin tracker, which reads pin status from the pin set and the datastore" version="${project.version}">
    <feature>pinion-config</feature>
    <feature>pinion-exec</feature>
    <feature>pinion-pintracker-common</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.pintracker.stateless/${project.version}</bundle>
  </feature>
  <feature name="pinion-pintracker-map" description="The pin tracker that keeps the status of every pin in memory" version="${project.version}">
    <feature>pinion-config</feature>
    <feature>pinion-exec</feature>
    <feature>pinion-pintracker-common</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.pintracker.map/${project.version}</bundle>
  </feature>
  <feature name="pinion-monitor-pubsubmon" description="Exchanges metrics between peers and raises alerts when they expire" version="${project.version}">
    <feature>pinion-exec</feature>
    <feature>pinion-msgpack</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.monitor.pubsubmon/${project.version}</bundle>
  </feature>
  <feature name="pinion-informer-disk" description="Informer that reports the free space or the size of the IPFS repository" version="${project.version}">
    <feature>pinion-contracts</feature>
    <feature>pinion-exec</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.informer.disk/${project.version}</bundle>
  </feature>
  <feature name="pinion-informer-numpin" description="Informer that reports the number of pins" version="${project.version}">
    <feature>pinion-contracts</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.informer.numpin/${project.version}</bundle>
  </feature>
  <feature name="pinion-informer-pinqueue" description="Informer that reports the length of the pin queue" version="${project.version}">
    <feature>pinion-contracts</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.informer.pinqueue/${project.version}</bundle>
  </feature>
  <feature name="pinion-informer-tags" description="Informer that reports the peer's tags, such as its region" version="${project.version}">
    <feature>pinion-contracts</feature>
    <feature>pinion-json</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.informer.tags/${project.version}</bundle>
  </feature>
  <feature name="pinion-allocator-balanced" description="Allocator that spreads replicas across tags and ranks peers by their metrics" version="${project.version}">
    <feature>pinion-contracts</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.allocator.balanced/${project.version}</bundle>
  </feature>
  <feature name="pinion-ipfsconnector-ipfshttp" description="Connector to a Kubo node through its RPC API" version="${project.version}">
    <details>Also uses, if installed: pinion-maintenance-sizes, pinion-maintenance-trash</details>
    <feature>pinion-config</feature>
    <feature>pinion-exec</feature>
    <feature>pinion-toolkit</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.ipfsconnector.ipfshttp/${project.version}</bundle>
  </feature>
  <feature name="pinion-ipfsconnector-embedded" description="The embedded IPFS node" version="${project.version}">
    <details>Also uses, if installed: pinion-maintenance-sizes, pinion-maintenance-trash, pinion-names-resolver</details>
    <feature>pinion-config</feature>
    <feature>pinion-exec</feature>
    <feature>pinion-libp2p-host</feature>
    <feature>pinion-libp2p-bitswap</feature>
    <feature>pinion-libp2p-kad</feature>
    <feature>pinion-jackson</feature>
    <feature>pinion-toolkit</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.ipfsconnector.embedded/${project.version}</bundle>
  </feature>
  <feature name="pinion-adder" description="Adds files, directories and CAR files to the cluster" version="${project.version}">
    <details>Also uses, if installed: pinion-maintenance-sizes</details>
    <feature>pinion-config</feature>
    <feature>pinion-exec</feature>
    <feature>pinion-toolkit</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.adder/${project.version}</bundle>
  </feature>
  <feature name="pinion-maintenance-placement" description="Placement rules, and the explanation of an allocation" version="${project.version}">
    <details>Also uses, if installed: pinion-maintenance-repair, pinion-maintenance-sizes</details>
    <feature>pinion-cluster</feature>
    <feature>pinion-events</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.maintenance.placement/${project.version}</bundle>
  </feature>
  <feature name="pinion-maintenance-sizes" description="Sizes of pins, space reservations and the high-water mark" version="${project.version}">
    <details>Also uses, if installed: pinion-buckets, pinion-maintenance-trash</details>
    <feature>pinion-cluster</feature>
    <feature>pinion-events</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.maintenance.sizes/${project.version}</bundle>
  </feature>
  <feature name="pinion-maintenance-repair" description="The controller that repairs pins and drains peers" version="${project.version}">
    <details>Also uses, if installed: pinion-consensus-raft, pinion-maintenance-sizes</details>
    <feature>pinion-cluster</feature>
    <feature>pinion-events</feature>
    <bundle start-level="85">mvn:org.pinion/org.pinion.maintenance.repair/${project.version}</bundle>
  </feature>
  <feature name="pinion-maintenance-rebalance" description="Plans moves that fill the peers in proportion to their capacity" version="${project.version}">
    <feature>pinion-cluster</feature>
    <feature>pinion-events</feature>
    <feature>pinion-maintenance-repair</feature>
    <feature>pinion-maintenance-sizes</feature>
    <bundle start-level="85">mvn:org.pinion/org.pinion.maintenance.rebalance/${project.version}</bundle>
  </feature>
  <feature name="pinion-maintenance-scrub" description="Verifies every pinned block periodically" version="${project.version}">
    <feature>pinion-cluster</feature>
    <feature>pinion-events</feature>
    <bundle start-level="85">mvn:org.pinion/org.pinion.maintenance.scrub/${project.version}</bundle>
  </feature>
  <feature name="pinion-claims" description="The ledger of what users keep: requests, versions, objects, plugins and links" version="${project.version}">
    <details>Also uses, if installed: pinion-maintenance-trash</details>
    <feature>pinion-cluster</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.claims/${project.version}</bundle>
  </feature>
  <feature name="pinion-maintenance-trash" description="Retains unpinned content so that an unpin can be undone" version="${project.version}">
    <details>Also uses, if installed: pinion-access-links, pinion-access-requests, pinion-access-users, pinion-api-content, pinion-maintenance-sizes</details>
    <feature>pinion-cluster</feature>
    <feature>pinion-claims</feature>
    <feature>pinion-events</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.maintenance.trash/${project.version}</bundle>
  </feature>
  <feature name="pinion-maintenance-failures" description="Lists, retries and drops failed pins" version="${project.version}">
    <feature>pinion-cluster</feature>
    <feature>pinion-events</feature>
    <bundle start-level="85">mvn:org.pinion/org.pinion.maintenance.failures/${project.version}</bundle>
  </feature>
  <feature name="pinion-policy" description="Settings for the whole cluster" version="${project.version}">
    <details>Also uses, if installed: pinion-access-audit, pinion-access-keyring</details>
    <feature>pinion-cluster</feature>
    <bundle start-level="75">mvn:org.pinion/org.pinion.policy/${project.version}</bundle>
  </feature>
  <feature name="pinion-plugins" description="Installs plugins and swaps components on all peers, one at a time" version="${project.version}">
    <details>Also uses, if installed: pinion-access-audit</details>
    <feature>pinion-cluster</feature>
    <feature>pinion-claims</feature>
    <feature>pinion-adder</feature>
    <feature>pinion-access-keyring</feature>
    <bundle start-level="78">mvn:org.pinion/org.pinion.plugins/${project.version}</bundle>
  </feature>
  <feature name="pinion-invitations" description="Invitations with which a new peer joins the cluster" version="${project.version}">
    <feature>pinion-cluster</feature>
    <feature>pinion-events</feature>
    <bundle start-level="85">mvn:org.pinion/org.pinion.invitations/${project.version}</bundle>
  </feature>
  <feature name="pinion-access-users" description="Users and their tokens" version="${project.version}">
    <details>Also uses, if installed: pinion-access-remote, pinion-api-restapi, pinion-claims, pinion-maintenance-sizes</details>
    <feature>pinion-cluster</feature>
    <feature>pinion-json</feature>
    <bundle start-level="78">mvn:org.pinion/org.pinion.access.users/${project.version}</bundle>
  </feature>
  <feature name="pinion-access-oidc" description="Authentication with the tokens of an OpenID Connect issuer" version="${project.version}">
    <feature>pinion-access-users</feature>
    <feature>pinion-nimbus</feature>
    <bundle start-level="78">mvn:org.pinion/org.pinion.access.oidc/${project.version}</bundle>
  </feature>
  <feature name="pinion-access-requests" description="The pin requests and quotas of users" version="${project.version}">
    <details>Also uses, if installed: pinion-access-users, pinion-buckets, pinion-names-publisher</details>
    <feature>pinion-cluster</feature>
    <feature>pinion-claims</feature>
    <feature>pinion-events</feature>
    <feature>pinion-maintenance-sizes</feature>
    <bundle start-level="78">mvn:org.pinion/org.pinion.access.requests/${project.version}</bundle>
  </feature>
  <feature name="pinion-access-audit" description="The audit log" version="${project.version}">
    <feature>pinion-cluster</feature>
    <bundle start-level="78">mvn:org.pinion/org.pinion.access.audit/${project.version}</bundle>
  </feature>
  <feature name="pinion-access-keyring" description="Rotation of the cluster secret, and sealing of secrets in the records" version="${project.version}">
    <feature>pinion-cluster</feature>
    <feature>pinion-events</feature>
    <bundle start-level="77">mvn:org.pinion/org.pinion.access.keyring/${project.version}</bundle>
  </feature>
  <feature name="pinion-access-links" description="Links with which anybody can read one file or folder at a gateway" version="${project.version}">
    <details>Also uses, if installed: pinion-access-requests, pinion-access-users, pinion-api-gateway, pinion-buckets, pinion-maintenance-sizes</details>
    <feature>pinion-cluster</feature>
    <feature>pinion-claims</feature>
    <feature>pinion-access-keyring</feature>
    <feature>pinion-api-content</feature>
    <bundle start-level="78">mvn:org.pinion/org.pinion.access.links/${project.version}</bundle>
  </feature>
  <feature name="pinion-access-remote" description="Remote access: the APIs of all members with TLS, and the cluster's certificate authority" version="${project.version}">
    <details>Also uses, if installed: pinion-access-users</details>
    <feature>pinion-cluster</feature>
    <feature>pinion-api-server</feature>
    <feature>pinion-access-keyring</feature>
    <feature>pinion-bouncycastle-pkix</feature>
    <bundle start-level="85">mvn:org.pinion/org.pinion.access.remote/${project.version}</bundle>
  </feature>
  <feature name="pinion-webhooks" description="Signed webhooks for pins and problems" version="${project.version}">
    <feature>pinion-cluster</feature>
    <feature>pinion-json</feature>
    <feature>pinion-access-keyring</feature>
    <bundle start-level="78">mvn:org.pinion/org.pinion.webhooks/${project.version}</bundle>
  </feature>
  <feature name="pinion-names-resolver" description="Resolution of IPNS names and DNSLink" version="${project.version}">
    <details>Also uses, if installed: pinion-ipfsconnector-ipfshttp</details>
    <feature>pinion-config</feature>
    <feature>pinion-exec</feature>
    <feature>pinion-jackson</feature>
    <feature>pinion-dnsjava</feature>
    <feature>pinion-caffeine</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.names.resolver/${project.version}</bundle>
  </feature>
  <feature name="pinion-names-common" description="The library of names with versions" version="${project.version}">
    <details>Also uses, if installed: pinion-access-requests, pinion-maintenance-sizes, pinion-maintenance-trash</details>
    <feature>pinion-cluster</feature>
    <feature>pinion-claims</feature>
    <bundle start-level="50">mvn:org.pinion/org.pinion.names.common/${project.version}</bundle>
  </feature>
  <feature name="pinion-names-pins" description="The versions that add --replace keeps under the name of a pin" version="${project.version}">
    <details>Also uses, if installed: pinion-access-links, pinion-access-requests, pinion-maintenance-placement, pinion-names-publisher</details>
    <feature>pinion-adder</feature>
    <feature>pinion-events</feature>
    <feature>pinion-names-common</feature>
    <bundle start-level="78">mvn:org.pinion/org.pinion.names.pins/${project.version}</bundle>
  </feature>
  <feature name="pinion-names-publisher" description="The names that the cluster publishes and follows" version="${project.version}">
    <details>Also uses, if installed: pinion-access-users, pinion-api-gateway, pinion-maintenance-placement</details>
    <feature>pinion-cluster</feature>
    <feature>pinion-events</feature>
    <feature>pinion-names-common</feature>
    <feature>pinion-names-resolver</feature>
    <feature>pinion-access-keyring</feature>
    <feature>pinion-api-content</feature>
    <bundle start-level="85">mvn:org.pinion/org.pinion.names.publisher/${project.version}</bundle>
  </feature>
  <feature name="pinion-denylist" description="Denylists of content that the peer refuses" version="${project.version}">
    <details>Also uses, if installed: pinion-api-content</details>
    <feature>pinion-cluster</feature>
    <feature>pinion-jackson</feature>
    <feature>pinion-snakeyaml</feature>
    <bundle start-level="65">mvn:org.pinion/org.pinion.denylist/${project.version}</bundle>
  </feature>
  <feature name="pinion-api-acme" description="Certificates from an ACME server" version="${project.version}">
    <feature>pinion-api-server</feature>
    <feature>pinion-bouncycastle-pkix</feature>
    <feature>pinion-dnsjava</feature>
    <bundle start-level="85">mvn:org.pinion/org.pinion.api.acme/${project.version}</bundle>
  </feature>
  <feature name="pinion-api-server" description="The HTTP server of all APIs: listeners, TLS, authentication and CORS" version="${project.version}">
    <details>Also uses, if installed: pinion-access-audit</details>
    <feature>pinion-bouncycastle-pkix</feature>
    <feature>pinion-cluster</feature>
    <feature>pinion-json</feature>
    <feature>pinion-jetty-server</feature>
    <feature>pinion-bucket4j</feature>
    <bundle start-level="80">mvn:org.pinion/org.pinion.api.server/${project.version}</bundle>
  </feature>
  <feature name="pinion-lists" description="The library that reads lists of CIDs as text, JSON and CSV" version="${project.version}">
    <feature>pinion-json</feature>
    <feature>pinion-fastcsv</feature>
    <bundle start-level="80">mvn:org.pinion/org.pinion.lists/${project.version}</bundle>
  </feature>
  <feature name="pinion-api-restapi" description="The cluster REST API" version="${project.version}">
    <details>Also uses, if installed: pinion-access-remote, pinion-access-requests, pinion-access-users, pinion-api-content, pinion-api-s3, pinion-api-webui, pinion-buckets, pinion-consensus-raft, pinion-maintenance-sizes</details>
    <feature>pinion-api-common</feature>
    <feature>pinion-api-server</feature>
    <feature>pinion-json</feature>
    <feature>pinion-events</feature>
    <feature>pinion-lists</feature>
    <bundle start-level="80">mvn:org.pinion/org.pinion.api.restapi/${project.version}</bundle>
  </feature>
  <feature name="pinion-api-pinsvcapi" description="The IPFS Pinning Service API" version="${project.version}">
    <details>Also uses, if installed: pinion-access-requests</details>
    <feature>pinion-api-common</feature>
    <feature>pinion-api-server</feature>
    <bundle start-level="82">mvn:org.pinion/org.pinion.api.pinsvcapi/${project.version}</bundle>
  </feature>
  <feature name="pinion-api-webui" description="The web console" version="${project.version}">
    <feature>pinion-api-restapi</feature>
    <bundle start-level="82">mvn:org.pinion/org.pinion.api.webui/${project.version}</bundle>
  </feature>
  <feature name="pinion-buckets" description="Opt-in: buckets, whose objects are pins" version="${project.version}">
    <details>Also uses, if installed: pinion-access-audit</details>
    <feature>pinion-cluster</feature>
    <feature>pinion-claims</feature>
    <feature>pinion-api-content</feature>
    <bundle start-level="78">mvn:org.pinion/org.pinion.buckets/${project.version}</bundle>
  </feature>
  <feature name="pinion-api-s3" description="Opt-in: the S3 API and its access keys" version="${project.version}">
    <details>Also uses, if installed: pinion-access-users</details>
    <feature>pinion-access-keyring</feature>
    <feature>pinion-adder</feature>
    <feature>pinion-api-content</feature>
    <feature>pinion-buckets</feature>
    <bundle start-level="85">mvn:org.pinion/org.pinion.api.s3/${project.version}</bundle>
  </feature>
  <feature name="pinion-api-ssh" description="Opt-in: the shell over SSH" version="${project.version}">
    <feature>pinion-access-audit</feature>
    <feature>pinion-bouncycastle-pkix</feature>
    <feature>pinion-cli-shell</feature>
    <bundle start-level="40" dependency="true">mvn:org.apache.sshd/sshd-osgi/${sshd.version}</bundle>
    <bundle start-level="90">mvn:org.pinion/org.pinion.api.ssh/${project.version}</bundle>
  </feature>
  <feature name="pinion-api-common" description="The library that the HTTP APIs share" version="${project.version}">
    <details>Also uses, if installed: pinion-access-requests, pinion-names-resolver</details>
    <feature>pinion-contracts</feature>
    <feature>pinion-json</feature>
    <feature>pinion-toolkit</feature>
    <bundle start-level="80">mvn:org.pinion/org.pinion.api.common/${project.version}</bundle>
  </feature>
  <feature name="pinion-api-gateway" description="The IPFS HTTP gateway of the embedded node" version="${project.version}">
    <details>Also uses, if installed: pinion-access-links, pinion-api-content, pinion-names-publisher, pinion-names-resolver</details>
    <feature>pinion-api-common</feature>
    <feature>pinion-api-server</feature>
    <feature>pinion-caffeine</feature>
    <feature>pinion-jetty-gzip</feature>
    <bundle start-level="82">mvn:org.pinion/org.pinion.api.gateway/${project.version}</bundle>
  </feature>
  <feature name="pinion-api-content" description="The REST endpoints that list and read content" version="${project.version}">
    <details>Also uses, if installed: pinion-buckets, pinion-names-pins, pinion-names-publisher, pinion-names-resolver</details>
    <feature>pinion-api-common</feature>
    <feature>pinion-api-restapi</feature>
    <bundle start-level="85">mvn:org.pinion/org.pinion.api.content/${project.version}</bundle>
  </feature>
  <feature name="pinion-api-kuborpc" description="The Kubo RPC API of the embedded node, together with the gateway" version="${project.version}">
    <details>Also uses, if installed: pinion-access-requests, pinion-maintenance-trash</details>
    <feature>pinion-api-common</feature>
    <feature>pinion-api-server</feature>
    <feature>pinion-api-gateway</feature>
    <bundle start-level="82">mvn:org.pinion/org.pinion.api.kuborpc/${project.version}</bundle>
  </feature>
  <feature name="pinion-api-ipfsproxy" description="The IPFS proxy, which turns pin requests to Kubo into cluster pins" version="${project.version}">
    <feature>pinion-api-common</feature>
    <feature>pinion-api-server</feature>
    <feature>pinion-jetty-client</feature>
    <bundle start-level="82">mvn:org.pinion/org.pinion.api.ipfsproxy/${project.version}</bundle>
  </feature>
  <feature name="pinion-observations-metrics" description="The Prometheus metrics endpoint" version="${project.version}">
    <feature>pinion-api-server</feature>
    <bundle start-level="90">mvn:org.pinion/org.pinion.observations.metrics/${project.version}</bundle>
  </feature>
  <feature name="pinion-observations-tracing" description="Exports traces to an OpenTelemetry collector" version="${project.version}">
    <feature>pinion-config</feature>
    <feature>pinion-toolkit</feature>
    <bundle start-level="90">mvn:org.pinion/org.pinion.observations.tracing/${project.version}</bundle>
  </feature>
  <feature name="pinion-client" description="The Java client of the REST API" version="${project.version}">
    <feature>pinion-contracts</feature>
    <feature>pinion-json</feature>
    <bundle start-level="85">mvn:org.pinion/org.pinion.client/${project.version}</bundle>
  </feature>
  <feature name="pinion-cli-catalogue" description="The commands that ipfs-cluster-ctl and the shell share" version="${project.version}">
    <feature>pinion-client</feature>
    <bundle start-level="85">mvn:org.pinion/org.pinion.cli.catalogue/${project.version}</bundle>
  </feature>
  <feature name="pinion-cli-shell" description="The cluster:* commands, and the socket for ipfs-cluster-service shell" version="${project.version}">
    <details>Also uses, if installed: pinion-access-audit, pinion-supervision</details>
    <feature>pinion-events</feature>
    <feature>pinion-shell</feature>
    <feature>pinion-cli-catalogue</feature>
    <feature>pinion-toolkit</feature>
    <bundle start-level="90">mvn:org.pinion/org.pinion.cli.shell/${project.version}</bundle>
  </feature>

  <!-- groups -->
  <feature name="pinion-self-healing" description="Group: repair, rebalancing, placement rules, sizes, scrubbing, the trash and failed pins" version="${project.version}">
    <feature>pinion-maintenance-repair</feature>
    <feature>pinion-maintenance-rebalance</feature>
    <feature>pinion-maintenance-placement</feature>
    <feature>pinion-maintenance-sizes</feature>
    <feature>pinion-maintenance-scrub</feature>
    <feature>pinion-maintenance-trash</feature>
    <feature>pinion-maintenance-failures</feature>
  </feature>
  <feature name="pinion-users" description="Group: tokens, OpenID Connect, pin requests, quotas and the audit log" version="${project.version}">
    <feature>pinion-access-users</feature>
    <feature>pinion-access-oidc</feature>
    <feature>pinion-access-requests</feature>
    <feature>pinion-access-audit</feature>
  </feature>
  <feature name="pinion-publishing" description="Group: sites and subscriptions" version="${project.version}">
    <feature>pinion-names-publisher</feature>
  </feature>
  <feature name="pinion-gateway" description="Group: the gateway, share links, the Kubo RPC API, reading content and resolving names" version="${project.version}">
    <feature>pinion-api-gateway</feature>
    <feature>pinion-access-links</feature>
    <feature>pinion-api-kuborpc</feature>
    <feature>pinion-api-content</feature>
    <feature>pinion-names-resolver</feature>
  </feature>
  <feature name="pinion-s3" description="Group: buckets and the S3 API; it is in no profile" version="${project.version}">
    <feature>pinion-buckets</feature>
    <feature>pinion-api-s3</feature>
  </feature>
  <feature name="pinion-console" description="Group: the web console" version="${project.version}">
    <feature>pinion-api-webui</feature>
  </feature>
  <feature name="pinion-observations" description="Group: metrics, tracing and webhooks" version="${project.version}">
    <feature>pinion-observations-metrics</feature>
    <feature>pinion-observations-tracing</feature>
    <feature>pinion-webhooks</feature>
  </feature>
  <feature name="pinion-administration" description="Group: the cluster policy, invitations, secret rotation, plugins, denylists, remote access and ACME certificates" version="${project.version}">
    <feature>pinion-plugins</feature>
    <feature>pinion-policy</feature>
    <feature>pinion-invitations</feature>
    <feature>pinion-access-keyring</feature>
    <feature>pinion-denylist</feature>
    <feature>pinion-access-remote</feature>
    <feature>pinion-api-acme</feature>
  </feature>

  <!-- profiles -->
  <feature name="pinion-minimal" description="Profile: CRDT consensus, the embedded IPFS node, the REST API and the shell" version="${project.version}">
    <feature>pinion-exec</feature>
    <feature>pinion-config</feature>
    <feature>pinion-supervision</feature>
    <feature>pinion-datastore-rocksdb</feature>
    <feature>pinion-libp2p-host</feature>
    <feature>pinion-libp2p-gossipsub</feature>
    <feature>pinion-libp2p-bitswap</feature>
    <feature>pinion-rpc</feature>
    <feature>pinion-state</feature>
    <feature>pinion-consensus-crdt</feature>
    <feature>pinion-pintracker-stateless</feature>
    <feature>pinion-pintracker-map</feature>
    <feature>pinion-monitor-pubsubmon</feature>
    <feature>pinion-informer-disk</feature>
    <feature>pinion-informer-pinqueue</feature>
    <feature>pinion-informer-tags</feature>
    <feature>pinion-allocator-balanced</feature>
    <feature>pinion-adder</feature>
    <feature>pinion-names-pins</feature>
    <feature>pinion-cluster</feature>
    <feature>pinion-api-server</feature>
    <feature>pinion-api-restapi</feature>
    <feature>pinion-cli-shell</feature>
    <feature>pinion-libp2p-kad</feature>
    <feature>pinion-ipfsconnector-embedded</feature>
  </feature>
  <feature name="pinion-follower" description="Profile: a follower with the embedded IPFS node or Kubo" version="${project.version}">
    <feature>pinion-minimal</feature>
    <feature>pinion-libp2p-mdns</feature>
    <feature>pinion-ipfsconnector-ipfshttp</feature>
    <feature>pinion-names-resolver</feature>
    <feature>pinion-denylist</feature>
  </feature>
  <feature name="pinion-classic" description="Profile: what IPFS Cluster has, and the shell" version="${project.version}">
    <feature>pinion-exec</feature>
    <feature>pinion-config</feature>
    <feature>pinion-supervision</feature>
    <feature>pinion-datastore-rocksdb</feature>
    <feature>pinion-libp2p-host</feature>
    <feature>pinion-libp2p-gossipsub</feature>
    <feature>pinion-libp2p-bitswap</feature>
    <feature>pinion-rpc</feature>
    <feature>pinion-state</feature>
    <feature>pinion-consensus-crdt</feature>
    <feature>pinion-pintracker-stateless</feature>
    <feature>pinion-pintracker-map</feature>
    <feature>pinion-monitor-pubsubmon</feature>
    <feature>pinion-informer-disk</feature>
    <feature>pinion-informer-pinqueue</feature>
    <feature>pinion-informer-tags</feature>
    <feature>pinion-allocator-balanced</feature>
    <feature>pinion-adder</feature>
    <feature>pinion-names-pins</feature>
    <feature>pinion-cluster</feature>
    <feature>pinion-api-server</feature>
    <feature>pinion-api-restapi</feature>
    <feature>pinion-cli-shell</feature>
    <feature>pinion-libp2p-kad</feature>
    <feature>pinion-libp2p-mdns</feature>
    <feature>pinion-consensus-raft</feature>
    <feature>pinion-informer-numpin</feature>
    <feature>pinion-ipfsconnector-ipfshttp</feature>
    <feature>pinion-api-ipfsproxy</feature>
    <feature>pinion-api-pinsvcapi</feature>
    <feature>pinion-maintenance-repair</feature>
    <feature>pinion-observations-metrics</feature>
    <feature>pinion-observations-tracing</feature>
  </feature>
  <feature name="pinion" description="Profile: every component except S3 and the SSH console" version="${project.version}">
    <feature>pinion-classic</feature>
    <feature>pinion-datastore-mvstore</feature>
    <feature>pinion-ipfsconnector-embedded</feature>
    <feature>pinion-self-healing</feature>
    <feature>pinion-users</feature>
    <feature>pinion-publishing</feature>
    <feature>pinion-gateway</feature>
    <feature>pinion-console</feature>
    <feature>pinion-observations</feature>
    <feature>pinion-administration</feature>
  </feature>
</features>
