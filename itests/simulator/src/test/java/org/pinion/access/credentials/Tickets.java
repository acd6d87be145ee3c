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
package org.pinion.access.credentials;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.UUID;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.credential.Credential;
import org.pinion.toolkit.credential.CredentialKind;
import org.pinion.toolkit.credential.CredentialOwner;
import org.pinion.toolkit.credential.Credentials;
import org.pinion.toolkit.credential.FoundCredential;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;

/** A third party's kind of credential, made of exported contracts only. It has no secret, which the mechanism never sees anyway. */
final class Tickets {
    private static final CredentialKind<Ticket> KIND = CredentialKind.of(
            Table.of("tickets", RowCodec.json(Ticket.class)).skipUnreadable(),
            "ticket-revocations",
            ticket -> new Credential(ticket.id(), ticket.owner(), ticket.expires()));

    final Credentials<Ticket> all;
    private final InstantSource clock;

    record Ticket(String id, CredentialOwner owner, Instant expires) {}

    Tickets(Parts parts, Executors executors) {
        all = KIND.open(parts, executors);
        clock = executors.clock();
    }

    String issue(String user, Duration lifetime) {
        Ticket ticket = new Ticket(
                UUID.randomUUID().toString(), all.owner(user), clock.instant().plus(lifetime));
        all.issue(ticket);
        return ticket.id();
    }

    Caller authenticate(String id) {
        FoundCredential<Ticket> found =
                all.find(id).orElseThrow(() -> new ClusterException(ErrorCode.UNAUTHORIZED, "the ticket is unknown"));
        return found.authorize(Caller.user(found.row().owner().user(), Role.READ, "ticket " + id), clock.instant());
    }
}
