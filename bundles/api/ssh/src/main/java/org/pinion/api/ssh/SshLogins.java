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

import java.net.InetSocketAddress;
import java.security.PublicKey;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.sshd.common.AttributeRepository.AttributeKey;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.session.Session;
import org.apache.sshd.common.session.SessionListener;
import org.apache.sshd.server.auth.pubkey.PublickeyAuthenticator;
import org.apache.sshd.server.session.ServerSession;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.AuditEntry;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.part.Part;

/** Authenticates connections, limits their number, and records each login or refusal in the audit log. Any thread. */
final class SshLogins implements PublickeyAuthenticator, SessionListener {
    private static final int MAX_CONNECTIONS = 64;
    private static final int OK = 200;
    private static final int UNAUTHORIZED = 401;
    private static final AttributeKey<Attempt> LAST_ATTEMPT = new AttributeKey<>();

    private final SshKeyFiles keys;
    private final Part<AuditLog> audit;
    private final Set<Session> open = ConcurrentHashMap.newKeySet();

    /** A key that a client has offered. It proves nothing until the library has verified the signature. */
    record Attempt(String user, String credential, String remote) {}

    SshLogins(SshKeyFiles keys, Part<AuditLog> audit) {
        this.keys = keys;
        this.audit = audit;
    }

    /** The attempt that authenticated a session. */
    static Attempt of(Session session) {
        return session.getAttribute(LAST_ATTEMPT);
    }

    @Override
    public void sessionCreated(Session session) {
        open.add(session);
        if (open.size() > MAX_CONNECTIONS) {
            session.close(true);
        }
    }

    @Override
    public boolean authenticate(String user, PublicKey key, ServerSession session) {
        String remote =
                ((InetSocketAddress) session.getClientAddress()).getAddress().getHostAddress();
        session.setAttribute(LAST_ATTEMPT, new Attempt(user, "key " + KeyUtils.getFingerPrint(key), remote));
        return keys.authorizes(user, key);
    }

    @Override
    public void sessionEvent(Session session, SessionListener.Event event) {
        if (event == SessionListener.Event.Authenticated) {
            Attempt login = of(session);
            record(Caller.operator(login.user(), login.credential()), login, OK, "");
        }
    }

    /** A client offers its keys one after the other, so a refusal is known only at the end. */
    @Override
    public void sessionClosed(Session session) {
        Attempt last = session.getAttribute(LAST_ATTEMPT);
        if (open.remove(session) && last != null && !session.isAuthenticated()) {
            record(Caller.ANONYMOUS, last, UNAUTHORIZED, "not authenticated; last offered: " + last.credential());
        }
    }

    private void record(Caller caller, Attempt attempt, int status, String message) {
        AuditLog log = audit.now();
        if (log != null) {
            log.record(new AuditEntry(caller, attempt.remote(), "ssh", "Login", attempt.user(), status, message));
        }
    }
}
