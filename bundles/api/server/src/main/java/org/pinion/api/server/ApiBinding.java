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
package org.pinion.api.server;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.api.server.ApiServer.GuestRegistration;
import org.pinion.api.server.dispatch.ApiHandler;
import org.pinion.ipld.multiformats.Multiaddr;

/**
 * The sockets at which an API is served: its own server, and the servers of other APIs whose addresses it shares.
 *
 * @param own null if the API only shares addresses
 * @param guest the handler at the shared addresses; null if there are none
 */
record ApiBinding(@Nullable ApiServer own, @Nullable ApiHandler guest, List<GuestRegistration> registrations)
        implements RunningServer {
    ApiBinding {
        registrations = List.copyOf(registrations);
    }

    /** The servers whose sockets the API's next binding may take over: its own, and shared ones that are leaving. */
    List<ApiServer> socketDonors() {
        List<ApiServer> left = new ArrayList<>();
        if (own != null) {
            left.add(own);
        }
        registrations.stream()
                .map(GuestRegistration::server)
                .filter(ApiServer::isLeaving)
                .forEach(left::add);
        return left;
    }

    /** Whether the API shares an address with one whose settings or routes now conflict with its own. */
    boolean hasConflict() {
        ApiHandler api = guest;
        return api != null
                && registrations.stream()
                        .anyMatch(registration -> registration
                                        .server()
                                        .conflict(api, registration.guest().addresses())
                                != null);
    }

    @Override
    public List<Multiaddr> addresses() {
        List<Multiaddr> all = new ArrayList<>(own == null ? List.of() : own.addresses());
        registrations.stream()
                .filter(registration -> !registration.server().isLeaving())
                .forEach(registration -> all.addAll(registration.guest().addresses()));
        return all;
    }

    @Override
    public CompletableFuture<Void> drain() {
        registrations.forEach(GuestRegistration::close);
        // A leaving server still routes its open connections to the guest, which must not refuse them yet.
        CompletableFuture<?>[] leaving = registrations.stream()
                .map(GuestRegistration::server)
                .filter(ApiServer::isLeaving)
                .map(ApiServer::guestsStopped)
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(
                CompletableFuture.allOf(leaving),
                own == null ? CompletableFuture.completedFuture(null) : own.drain(),
                guest == null ? CompletableFuture.completedFuture(null) : guest.ended());
    }

    @Override
    public void close() {
        registrations.forEach(GuestRegistration::close);
        if (guest != null) {
            guest.stop();
            guest.requestLog().close();
        }
        if (own != null) {
            own.close();
        }
    }
}
