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
package org.pinion.api.ssh;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.apache.sshd.common.io.nio2.Nio2ServiceFactoryFactory;
import org.apache.sshd.common.keyprovider.KeyPairProvider;
import org.apache.sshd.core.CoreModuleProperties;
import org.apache.sshd.server.SshServer;
import org.apache.sshd.server.auth.pubkey.UserAuthPublicKeyFactory;
import org.apache.sshd.server.channel.ChannelSessionFactory;
import org.apache.sshd.server.forward.RejectAllForwardingFilter;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.part.Parts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the shell over SSH while service.json has the section {@code api.ssh}. It configures MINA SSHD itself, because Karaf's bundle
 * around that library always allows port forwarding.
 */
@Component(
        name = SshConsole.PID,
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        properties = "OSGI-INF/defaults.properties")
public final class SshConsole {
    static final String PID = "org.pinion.api.ssh";

    private static final Logger LOG = LoggerFactory.getLogger(PID);
    /** The shell has eight sessions, of which two stay free for the local operator. */
    static final int MAX_SHELLS = 6;

    private static final int MAX_CHANNELS = 10;
    /** Bounds the unread input of a channel. */
    private static final long WINDOW_BYTES = 128 << 10;

    private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(60);

    private final List<SshServer> servers = new ArrayList<>();
    private final Path folder;
    private final Parts parts;
    private final Workers workers;

    /** Opens nothing yet. */
    @Activate
    public SshConsole(BundleContext context, @Reference Executors executors) {
        folder = Path.of(String.valueOf(context.getProperty("pinion.dir")));
        parts = new Parts(context);
        // The last thread refuses further shells.
        workers = executors.workers("api.ssh", 2 * MAX_SHELLS + 1, 2 * MAX_SHELLS);
    }

    /**
     * Opens the listeners, and creates the host key if there is none.
     *
     * @throws IOException if the host key is unusable or an address is taken
     */
    @Activate
    void activate(Map<String, Object> section) throws IOException {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        // The library would otherwise find the launcher's Bouncy Castle, whose keys it cannot cast to the bundle's
        // types.
        thread.setContextClassLoader(SshServer.class.getClassLoader());
        try {
            open(SectionValues.of(section));
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private void open(SectionValues settings) throws IOException {
        SshKeyFiles keys = new SshKeyFiles(folder.resolve("ssh"));
        KeyPairProvider hostKey = KeyPairProvider.wrap(keys.hostKey());
        SshLogins logins = new SshLogins(keys, parts.of(AuditLog.class));
        Semaphore shells = new Semaphore(MAX_SHELLS);
        for (Multiaddr address : settings.addresses("listen_multiaddress")) {
            SshServer server = restrictedServer(logins, settings.duration("idle_timeout"));
            server.setKeyPairProvider(hostKey);
            server.setShellFactory(channel -> new SshShellRelay(folder, workers, shells, null));
            server.setCommandFactory((channel, line) -> new SshShellRelay(folder, workers, shells, line));
            listen(server, address);
        }
    }

    private static SshServer restrictedServer(SshLogins logins, Duration idleTimeout) {
        SshServer server = SshServer.setUpDefaultServer();
        server.setIoServiceFactoryFactory(new Nio2ServiceFactoryFactory());
        server.setUserAuthFactories(List.of(UserAuthPublicKeyFactory.INSTANCE));
        server.setPublickeyAuthenticator(logins);
        server.addSessionListener(logins);
        server.setChannelFactories(List.of(ChannelSessionFactory.INSTANCE));
        server.setForwardingFilter(RejectAllForwardingFilter.INSTANCE);
        CoreModuleProperties.NIO_WORKERS.set(server, 2);
        CoreModuleProperties.MAX_CONCURRENT_CHANNELS.set(server, MAX_CHANNELS);
        CoreModuleProperties.WINDOW_SIZE.set(server, WINDOW_BYTES);
        CoreModuleProperties.AUTH_TIMEOUT.set(server, LOGIN_TIMEOUT);
        CoreModuleProperties.IDLE_TIMEOUT.set(server, idleTimeout);
        // A client may stop reading for as long as it may be idle, as behind a pager.
        CoreModuleProperties.WAIT_FOR_SPACE_TIMEOUT.set(server, idleTimeout);
        return server;
    }

    private void listen(SshServer server, Multiaddr address) throws IOException {
        servers.add(server);
        server.setHost(address.value("ip4").or(() -> address.value("ip6")).orElseThrow());
        server.setPort(Integer.parseInt(address.value("tcp").orElseThrow()));
        try {
            server.start();
        } catch (IOException e) {
            throw new IOException(
                    "cannot listen on " + address + ": " + e.getMessage()
                            + "; change api.ssh.listen_multiaddress in service.json",
                    e);
        }
        LOG.info("SSH console: {}", address);
    }

    @Deactivate
    void close() {
        for (SshServer server : servers) {
            try {
                server.close();
            } catch (IOException e) {
                LOG.warn("the SSH server on port {} did not stop: {}", server.getPort(), e.toString());
            }
        }
        workers.close();
        parts.close();
    }
}
