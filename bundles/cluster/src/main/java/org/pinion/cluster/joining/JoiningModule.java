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
package org.pinion.cluster.joining;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.Registrations;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostListener;
import org.pinion.libp2p.api.PeerInfo;
import org.pinion.libp2p.api.Registration;
import org.pinion.spi.consensus.internal.BootstrapListener;
import org.pinion.spi.consensus.internal.JoinState;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.monitor.internal.MetricListener;
import org.pinion.spi.part.Part;

/** Assembles this package: the {@link JoinState} service, and the admission of other peers. */
public final class JoiningModule implements HostListener {
    private final Part<Host> host;
    private final AuthenticationRecordJob authentication;
    private final JoinJob join;
    private final AdmissionJob admission;
    private @Nullable Host listened;
    private Registration hostEvents = () -> {};

    /** Answers the queries of joining peers from now on, and starts nothing yet. */
    public JoiningModule(LocalPeer peer) {
        host = peer.host();
        JoinFiles files = new JoinFiles(peer);
        NamedPeers named = new NamedPeers(peer);
        TrustAdoption adoption = new TrustAdoption(peer, named);
        authentication = new AuthenticationRecordJob(peer);
        join = new JoinJob(peer, files, named, adoption, authentication);
        admission = new AdmissionJob(peer, join, files, adoption);
    }

    public void register(Registrations services) {
        services.add(JoinState.class, join, ProblemSource.class);
        services.add(BootstrapListener.class, admission, MetricListener.class);
    }

    public void start() {
        host.listen(this::hostChanged);
        hostChanged();
        authentication.start();
        join.start();
        admission.start();
    }

    private void hostChanged() {
        listenTo(host.now());
    }

    private synchronized void listenTo(@Nullable Host current) {
        if (!Objects.equals(current, listened)) {
            hostEvents.close();
            listened = current;
            hostEvents = current == null ? () -> {} : current.listen(this);
        }
    }

    @Override
    public void peerIdentified(PeerInfo info) {
        join.peerIdentified();
        admission.peerIdentified();
    }

    public void close() {
        listenTo(null);
    }
}
