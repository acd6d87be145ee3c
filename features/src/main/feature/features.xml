<?xml version="1.0" encoding="UTF-8"?>
<!--
  A feature per component, named pinion-<type>-<implementation>, third-party features, and profiles: `pinion` has
  everything, `pinion-minimal` and `pinion-follower` what their names say. The distribution boots the features that `pinion`
  names, each by itself, so that each can be uninstalled by itself.

  A feature names the features whose services its bundles cannot do without; what comes and goes is not among them. Each
  one verifies alone.

  Start levels: 40 libraries, 50 values and contracts, 60 configuration and supervision, 70 providers, 80 the front (APIs),
  90 the shell, so that the APIs answer as soon as what they need is there.
-->
<features name="pinion-${project.version}" xmlns="http://karaf.apache.org/xmlns/features/v1.6.0">

  <!-- third party -->
  <feature name="pinion-bouncycastle" version="${bouncycastle.version}">
    <bundle start-level="40" dependency="true">mvn:org.bouncycastle/bcprov-jdk18on/${bouncycastle.version}</bundle>
  </feature>
  <feature name="pinion-bouncycastle-pkix" version="${bouncycastle.version}">
    <feature>pinion-bouncycastle</feature>
    <bundle start-level="40" dependency="true">mvn:org.bouncycastle/bcutil-jdk18on/${bouncycastle.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:org.bouncycastle/bcpkix-jdk18on/${bouncycastle.version}</bundle>
  </feature>
  <feature name="pinion-jackson" version="${jackson.version}">
    <bundle start-level="40" dependency="true">mvn:com.fasterxml.jackson.core/jackson-core/${jackson.version}</bundle>
  </feature>
  <feature name="pinion-msgpack" version="${msgpack.version}">
    <bundle start-level="40" dependency="true">mvn:org.msgpack/msgpack-core/${msgpack.version}</bundle>
  </feature>
  <feature name="pinion-libp2p-boringssl" version="${project.version}">
    <bundle start-level="40">mvn:org.pinion/org.pinion.libp2p.boringssl/${project.version}</bundle>
  </feature>
  <feature name="pinion-netty" version="${netty.version}">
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
  <feature name="pinion-protobuf" version="${protobuf.version}">
    <bundle start-level="40" dependency="true">mvn:com.google.protobuf/protobuf-java/${protobuf.version}</bundle>
  </feature>
  <feature name="pinion-jetty" version="${jetty.version}">
    <feature>pinion-scr</feature>
    <bundle start-level="40" dependency="true">mvn:org.eclipse.jetty/jetty-util/${jetty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:org.eclipse.jetty/jetty-io/${jetty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:org.eclipse.jetty/jetty-http/${jetty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:org.eclipse.jetty.http2/jetty-http2-hpack/${jetty.version}</bundle>
    <bundle start-level="45">mvn:org.pinion/org.pinion.api.http2/${project.version}</bundle>
  </feature>
  <feature name="pinion-jetty-client" version="${jetty.version}">
    <feature>pinion-jetty</feature>
    <bundle start-level="40" dependency="true">mvn:org.eclipse.jetty/jetty-alpn-client/${jetty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:org.eclipse.jetty.compression/jetty-compression-common/${jetty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:org.eclipse.jetty.compression/jetty-compression-gzip/${jetty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:org.eclipse.jetty/jetty-client/${jetty.version}</bundle>
  </feature>
  <feature name="pinion-jetty-server" version="${jetty.version}">
    <feature>pinion-jetty</feature>
    <bundle start-level="40" dependency="true">mvn:org.eclipse.jetty/jetty-server/${jetty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:org.eclipse.jetty/jetty-alpn-server/${jetty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:org.eclipse.jetty/jetty-alpn-java-server/${jetty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:org.eclipse.jetty.http2/jetty-http2-common/${jetty.version}</bundle>
    <bundle start-level="40" dependency="true">mvn:org.eclipse.jetty.http2/jetty-http2-server/${jetty.version}</bundle>
  </feature>

  <!-- Karaf's own, without what a headless peer never uses, and started after everything else. -->
  <feature name="pinion-scr" version="${karaf.version}">
    <bundle start-level="30" dependency="true">mvn:org.osgi/org.osgi.service.component/1.5.1</bundle>
    <bundle start-level="30">mvn:org.apache.felix/org.apache.felix.scr/2.2.6</bundle>
  </feature>
  <feature name="pinion-shell" version="${karaf.version}">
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
  <feature name="pinion-contracts" version="${project.version}">
    <feature>pinion-scr</feature>
    <feature>pinion-bouncycastle</feature>
    <feature>pinion-protobuf</feature>
    <bundle start-level="50">mvn:org.pinion/org.pinion.ipld.multiformats/${project.version}</bundle>
    <bundle start-level="50">mvn:org.pinion/org.pinion.ipld.dag/${project.version}</bundle>
    <bundle start-level="50">mvn:org.pinion/org.pinion.spi/${project.version}</bundle>
    <bundle start-level="50">mvn:org.pinion/org.pinion.libp2p.api/${project.version}</bundle>
  </feature>

  <!-- components; a capability names services that a bundle registers without the component runtime -->
  <feature name="pinion-exec" version="${project.version}">
    <feature>pinion-contracts</feature>
    <bundle start-level="55">mvn:org.pinion/org.pinion.exec/${project.version}</bundle>
  </feature>
  <feature name="pinion-json" version="${project.version}">
    <feature>pinion-contracts</feature>
    <feature>pinion-jackson</feature>
    <bundle start-level="50">mvn:org.pinion/org.pinion.json/${project.version}</bundle>
  </feature>
  <feature name="pinion-config" version="${project.version}">
    <feature>pinion-exec</feature>
    <feature>pinion-jackson</feature>
    <bundle start-level="60">mvn:org.pinion/org.pinion.config/${project.version}</bundle>
    <capability>osgi.service;effective:=active;objectClass:List&lt;String&gt;="org.pinion.spi.config.ClusterConfig,org.pinion.spi.config.LiveConfig,org.pinion.spi.config.PeerFolder,org.pinion.spi.config.Secrets"</capability>
  </feature>
  <feature name="pinion-events" version="${project.version}">
    <feature>pinion-exec</feature>
    <bundle start-level="60">mvn:org.pinion/org.pinion.events/${project.version}</bundle>
  </feature>
  <feature name="pinion-supervision" version="${project.version}">
    <feature>pinion-config</feature>
    <feature>pinion-exec</feature>
    <bundle start-level="60">mvn:org.pinion/org.pinion.supervision/${project.version}</bundle>
  </feature>
  <feature name="pinion-datastore-rocksdb-engine" version="${project.version}">
    <bundle start-level="40">mvn:org.pinion/org.pinion.datastore.rocksdb-engine/${project.version}</bundle>
  </feature>
  <feature name="pinion-datastore-rocksdb" version="${project.version}">
    <feature>pinion-config</feature>
    <feature>pinion-datastore-rocksdb-engine</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.datastore.rocksdb/${project.version}</bundle>
  </feature>
  <feature name="pinion-datastore-mvstore" version="${project.version}">
    <feature>pinion-config</feature>
    <bundle start-level="40" dependency="true">mvn:com.h2database/h2-mvstore/${h2.version}</bundle>
    <bundle start-level="70">mvn:org.pinion/org.pinion.datastore.mvstore/${project.version}</bundle>
  </feature>
  <feature name="pinion-libp2p-quic" version="${project.version}">
    <feature>pinion-netty</feature>
    <bundle start-level="40">mvn:org.pinion/org.pinion.libp2p.quic/${project.version}</bundle>
  </feature>
  <feature name="pinion-libp2p-host" version="${project.version}">
    <feature>pinion-contracts</feature>
    <feature>pinion-libp2p-quic</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.libp2p.host/${project.version}</bundle>
  </feature>
  <feature name="pinion-libp2p-gossipsub" version="${project.version}">
    <feature>pinion-exec</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.libp2p.gossipsub/${project.version}</bundle>
  </feature>
  <feature name="pinion-libp2p-bitswap" version="${project.version}">
    <feature>pinion-exec</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.libp2p.bitswap/${project.version}</bundle>
  </feature>
  <feature name="pinion-libp2p-kad" version="${project.version}">
    <feature>pinion-exec</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.libp2p.kad/${project.version}</bundle>
  </feature>
  <feature name="pinion-libp2p-mdns" version="${project.version}">
    <feature>pinion-exec</feature>
    <bundle start-level="85">mvn:org.pinion/org.pinion.libp2p.mdns/${project.version}</bundle>
  </feature>
  <feature name="pinion-cluster" version="${project.version}">
    <feature>pinion-config</feature>
    <feature>pinion-exec</feature>
    <feature>pinion-libp2p-host</feature>
    <feature>pinion-libp2p-gossipsub</feature>
    <bundle start-level="75">mvn:org.pinion/org.pinion.cluster/${project.version}</bundle>
    <capability>osgi.service;effective:=active;objectClass:List&lt;String&gt;="org.pinion.libp2p.api.Host,org.pinion.libp2p.api.PubSub"</capability>
  </feature>
  <feature name="pinion-rpc" version="${project.version}">
    <feature>pinion-cluster</feature>
    <feature>pinion-msgpack</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.rpc/${project.version}</bundle>
  </feature>
  <feature name="pinion-state" version="${project.version}">
    <feature>pinion-contracts</feature>
    <feature>pinion-json</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.state/${project.version}</bundle>
  </feature>
  <feature name="pinion-consensus-common" version="${project.version}">
    <feature>pinion-contracts</feature>
    <bundle start-level="50">mvn:org.pinion/org.pinion.consensus.common/${project.version}</bundle>
  </feature>
  <feature name="pinion-consensus-crdt" version="${project.version}">
    <feature>pinion-cluster</feature>
    <feature>pinion-consensus-common</feature>
    <feature>pinion-libp2p-bitswap</feature>
    <feature>pinion-state</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.consensus.crdt/${project.version}</bundle>
  </feature>
  <feature name="pinion-consensus-raft" version="${project.version}">
    <feature>pinion-cluster</feature>
    <feature>pinion-consensus-common</feature>
    <feature>pinion-state</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.consensus.raft/${project.version}</bundle>
  </feature>
  <feature name="pinion-pintracker-common" version="${project.version}">
    <feature>pinion-contracts</feature>
    <bundle start-level="50">mvn:org.pinion/org.pinion.pintracker.common/${project.version}</bundle>
  </feature>
  <feature name="pinion-pintracker-stateless" version="${project.version}">
    <feature>pinion-config</feature>
    <feature>pinion-exec</feature>
    <feature>pinion-pintracker-common</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.pintracker.stateless/${project.version}</bundle>
  </feature>
  <feature name="pinion-pintracker-map" version="${project.version}">
    <feature>pinion-config</feature>
    <feature>pinion-exec</feature>
    <feature>pinion-pintracker-common</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.pintracker.map/${project.version}</bundle>
  </feature>
  <feature name="pinion-monitor-pubsubmon" version="${project.version}">
    <feature>pinion-exec</feature>
    <feature>pinion-msgpack</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.monitor.pubsubmon/${project.version}</bundle>
  </feature>
  <feature name="pinion-informer-disk" version="${project.version}">
    <feature>pinion-contracts</feature>
    <feature>pinion-exec</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.informer.disk/${project.version}</bundle>
  </feature>
  <feature name="pinion-informer-numpin" version="${project.version}">
    <feature>pinion-contracts</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.informer.numpin/${project.version}</bundle>
  </feature>
  <feature name="pinion-informer-pinqueue" version="${project.version}">
    <feature>pinion-contracts</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.informer.pinqueue/${project.version}</bundle>
  </feature>
  <feature name="pinion-informer-tags" version="${project.version}">
    <feature>pinion-contracts</feature>
    <feature>pinion-jackson</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.informer.tags/${project.version}</bundle>
  </feature>
  <feature name="pinion-allocator-balanced" version="${project.version}">
    <feature>pinion-contracts</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.allocator.balanced/${project.version}</bundle>
  </feature>
  <feature name="pinion-ipfsconnector-ipfshttp" version="${project.version}">
    <feature>pinion-config</feature>
    <feature>pinion-exec</feature>
    <feature>pinion-jetty-client</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.ipfsconnector.ipfshttp/${project.version}</bundle>
  </feature>
  <feature name="pinion-ipfsconnector-embedded" version="${project.version}">
    <feature>pinion-config</feature>
    <feature>pinion-exec</feature>
    <feature>pinion-libp2p-host</feature>
    <feature>pinion-libp2p-bitswap</feature>
    <feature>pinion-libp2p-kad</feature>
    <feature>pinion-jackson</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.ipfsconnector.embedded/${project.version}</bundle>
  </feature>
  <feature name="pinion-adder" version="${project.version}">
    <feature>pinion-config</feature>
    <feature>pinion-exec</feature>
    <bundle start-level="70">mvn:org.pinion/org.pinion.adder/${project.version}</bundle>
  </feature>
  <feature name="pinion-api-server" version="${project.version}">
    <feature>pinion-bouncycastle-pkix</feature>
    <feature>pinion-cluster</feature>
    <feature>pinion-jackson</feature>
    <feature>pinion-jetty-server</feature>
    <bundle start-level="80">mvn:org.pinion/org.pinion.api.server/${project.version}</bundle>
  </feature>
  <feature name="pinion-api-restapi" version="${project.version}">
    <feature>pinion-api-server</feature>
    <feature>pinion-json</feature>
    <feature>pinion-events</feature>
    <bundle start-level="80">mvn:org.pinion/org.pinion.api.restapi/${project.version}</bundle>
  </feature>
  <feature name="pinion-api-pinsvcapi" version="${project.version}">
    <feature>pinion-api-server</feature>
    <bundle start-level="82">mvn:org.pinion/org.pinion.api.pinsvcapi/${project.version}</bundle>
  </feature>
  <feature name="pinion-api-webui" version="${project.version}">
    <feature>pinion-api-restapi</feature>
    <bundle start-level="82">mvn:org.pinion/org.pinion.api.webui/${project.version}</bundle>
  </feature>
  <feature name="pinion-api-common" version="${project.version}">
    <feature>pinion-contracts</feature>
    <feature>pinion-jackson</feature>
    <bundle start-level="82">mvn:org.pinion/org.pinion.api.common/${project.version}</bundle>
  </feature>
  <feature name="pinion-api-gateway" version="${project.version}">
    <feature>pinion-api-common</feature>
    <feature>pinion-api-server</feature>
    <bundle start-level="82">mvn:org.pinion/org.pinion.api.gateway/${project.version}</bundle>
  </feature>
  <feature name="pinion-api-kuborpc" version="${project.version}">
    <feature>pinion-api-common</feature>
    <feature>pinion-api-server</feature>
    <feature>pinion-api-gateway</feature>
    <bundle start-level="82">mvn:org.pinion/org.pinion.api.kuborpc/${project.version}</bundle>
  </feature>
  <feature name="pinion-api-ipfsproxy" version="${project.version}">
    <feature>pinion-api-server</feature>
    <feature>pinion-jetty-client</feature>
    <bundle start-level="82">mvn:org.pinion/org.pinion.api.ipfsproxy/${project.version}</bundle>
  </feature>
  <feature name="pinion-observations-metrics" version="${project.version}">
    <feature>pinion-api-server</feature>
    <bundle start-level="90">mvn:org.pinion/org.pinion.observations.metrics/${project.version}</bundle>
  </feature>
  <feature name="pinion-observations-tracing" version="${project.version}">
    <feature>pinion-config</feature>
    <bundle start-level="90">mvn:org.pinion/org.pinion.observations.tracing/${project.version}</bundle>
  </feature>
  <feature name="pinion-client" version="${project.version}">
    <feature>pinion-contracts</feature>
    <feature>pinion-json</feature>
    <feature>pinion-jetty-client</feature>
    <bundle start-level="85">mvn:org.pinion/org.pinion.client/${project.version}</bundle>
  </feature>
  <feature name="pinion-cli-catalogue" version="${project.version}">
    <feature>pinion-client</feature>
    <bundle start-level="85">mvn:org.pinion/org.pinion.cli.catalogue/${project.version}</bundle>
  </feature>
  <feature name="pinion-cli-shell" version="${project.version}">
    <feature>pinion-exec</feature>
    <feature>pinion-shell</feature>
    <feature>pinion-cli-catalogue</feature>
    <bundle start-level="90">mvn:org.pinion/org.pinion.cli.shell/${project.version}</bundle>
  </feature>

  <!-- profiles -->
  <feature name="pinion-minimal" description="A cluster peer with its IPFS node inside and the REST API" version="${project.version}">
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
    <feature>pinion-monitor-pubsubmon</feature>
    <feature>pinion-informer-disk</feature>
    <feature>pinion-informer-pinqueue</feature>
    <feature>pinion-informer-tags</feature>
    <feature>pinion-allocator-balanced</feature>
    <feature>pinion-ipfsconnector-embedded</feature>
    <feature>pinion-adder</feature>
    <feature>pinion-cluster</feature>
    <feature>pinion-api-server</feature>
    <feature>pinion-api-restapi</feature>
  </feature>

  <feature name="pinion-follower" description="A peer that follows a cluster of others, with its IPFS node inside or beside it" version="${project.version}">
    <feature>pinion-minimal</feature>
    <feature>pinion-libp2p-kad</feature>
    <feature>pinion-libp2p-mdns</feature>
    <feature>pinion-ipfsconnector-ipfshttp</feature>
  </feature>

  <!-- what `ipfs-cluster-service daemon` runs -->
  <feature name="pinion" description="A cluster peer with every component" version="${project.version}">
    <feature>pinion-exec</feature>
    <feature>pinion-config</feature>
    <feature>pinion-supervision</feature>
    <feature>pinion-datastore-rocksdb</feature>
    <feature>pinion-datastore-mvstore</feature>
    <feature>pinion-libp2p-host</feature>
    <feature>pinion-libp2p-gossipsub</feature>
    <feature>pinion-libp2p-bitswap</feature>
    <feature>pinion-libp2p-kad</feature>
    <feature>pinion-libp2p-mdns</feature>
    <feature>pinion-rpc</feature>
    <feature>pinion-state</feature>
    <feature>pinion-consensus-crdt</feature>
    <feature>pinion-consensus-raft</feature>
    <feature>pinion-pintracker-stateless</feature>
    <feature>pinion-pintracker-map</feature>
    <feature>pinion-monitor-pubsubmon</feature>
    <feature>pinion-informer-disk</feature>
    <feature>pinion-informer-numpin</feature>
    <feature>pinion-informer-pinqueue</feature>
    <feature>pinion-informer-tags</feature>
    <feature>pinion-allocator-balanced</feature>
    <feature>pinion-ipfsconnector-ipfshttp</feature>
    <feature>pinion-ipfsconnector-embedded</feature>
    <feature>pinion-adder</feature>
    <feature>pinion-cluster</feature>
    <feature>pinion-api-server</feature>
    <feature>pinion-api-restapi</feature>
    <feature>pinion-api-pinsvcapi</feature>
    <feature>pinion-api-webui</feature>
    <feature>pinion-api-kuborpc</feature>
    <feature>pinion-api-ipfsproxy</feature>
    <feature>pinion-observations-metrics</feature>
    <feature>pinion-observations-tracing</feature>
    <feature>pinion-cli-shell</feature>
    <feature>pinion-api-gateway</feature>
  </feature>
</features>
