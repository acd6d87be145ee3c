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
import java.util.Locale;
import java.util.Optional;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.http.HeaderValue.Percent;

/**
 * Gives each request to the API that it is for: the server's own, which is reached at all of its addresses, or a guest at
 * the address that the request came to. Any thread.
 */
final class SharedHandler extends Handler.Abstract {
    private final ApiHandler own;
    private final FirstRequestDeadline deadline;
    private volatile List<Guest> guests = List.of();

    /** Another API, at some of the server's addresses. */
    record Guest(ApiHandler api, List<Multiaddr> addresses) {
        Guest {
            addresses = List.copyOf(addresses);
        }
    }

    SharedHandler(ApiHandler own, FirstRequestDeadline deadline) {
        this.own = own;
        this.deadline = deadline;
    }

    ApiHandler own() {
        return own;
    }

    List<Guest> guests() {
        return guests;
    }

    synchronized void add(Guest guest) {
        List<Guest> more = new ArrayList<>(guests);
        more.add(guest);
        guests = List.copyOf(more);
    }

    synchronized void remove(Guest guest) {
        guests = guests.stream().filter(one -> !one.equals(guest)).toList();
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        deadline.arrived(request.getConnectionMetaData().getConnection().getEndPoint());
        // Go's idle timeout counts between requests only
        request.addIdleTimeoutListener(timeout -> false);
        if (Resumption.isUnderWay()) {
            request.getComponents().getExecutor().execute(() -> passOnLater(request, response, callback));
        } else {
            passOn(request, response, callback);
        }
        return true;
    }

    private void passOnLater(Request request, Response response, Callback callback) {
        try {
            passOn(request, response, callback);
        } catch (RuntimeException e) {
            callback.failed(e);
        }
    }

    private void passOn(Request request, Response response, Callback callback) {
        String raw = request.getHttpURI().getPath();
        String path = raw == null ? "/" : Percent.decode(raw, false);
        if (path == null) {
            own.handle(request, response, callback, null);
            return;
        }
        String method = request.getMethod().toUpperCase(Locale.ROOT);
        Router.Match match = own.router().find(method, path);
        ApiHandler api = match.route() != null || guests.isEmpty() ? own : find(request, path);
        if (api != own) {
            request.setAttribute(RequestLogger.ATTRIBUTE, api.requestLog());
            match = api.router().find(method, path);
        }
        api.handle(request, response, callback, new ApiHandler.Target(path, match));
    }

    private ApiHandler find(Request request, String path) {
        List<ApiHandler> here = new ArrayList<>(List.of(own));
        Optional<Multiaddr> address = SocketConnector.address(request);
        for (Guest guest : guests) {
            if (address.filter(guest.addresses::contains).isPresent()) {
                here.add(guest.api);
            }
        }
        String method = request.getMethod();
        String asked = request.getHeaders().get("Access-Control-Request-Method");
        String wanted = method.equals("OPTIONS") && asked != null ? asked : method;
        ApiHandler nearest = own;
        int most = -1;
        for (ApiHandler one : here) {
            int near = nearness(one, wanted, path);
            if (near > most) {
                nearest = one;
                most = near;
            }
        }
        return nearest;
    }

    private static int nearness(ApiHandler api, String method, String path) {
        if (api.router().find(method, path).route() != null) {
            return Integer.MAX_VALUE;
        }
        return api.takesTheRest() ? Integer.MAX_VALUE - 1 : api.router().nearness(path);
    }

    /** Why an API cannot be reached at an address of this server; null if nothing is in the way. */
    @Nullable
    String obstacle(ApiHandler coming, List<Multiaddr> addresses) {
        String reason = Sharing.obstacle(own, coming);
        for (Guest guest : guests) {
            boolean meets = guest.addresses.stream().anyMatch(addresses::contains);
            if (reason == null && meets && !guest.api.api().equals(coming.api())) {
                reason = Sharing.obstacle(guest.api, coming);
            }
        }
        return reason;
    }
}
