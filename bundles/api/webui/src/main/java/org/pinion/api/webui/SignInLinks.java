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
package org.pinion.api.webui;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.pinion.json.PlainJson;
import org.pinion.spi.access.internal.BrowserSignIn;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.Route;
import org.pinion.spi.part.Part;

/** The routes of the link that {@code ipfs-cluster-ctl console} prints. Thread-safe. */
record SignInLinks(Part<BrowserSignIn> browsers) {
    /** The page sends the code in this header, because request logs have the target. */
    static final String CODE_HEADER = "x-pinion-sign-in";

    List<Route> routes() {
        return List.of(
                new Route("SignInLink", "POST", "/ui/api/sign-in-link", this::create),
                new Route("SignInSession", "POST", "/ui/api/sign-in", Route.Access.ANYONE, this::redeem));
    }

    /** The code is the link's fragment, which browsers send neither to servers nor in {@code Referer}. An open API needs none. */
    private CompletionStage<Void> create(Exchange exchange) {
        String fragment = exchange.caller().isAuthenticated()
                ? "#sign-in="
                        + browsers.get()
                                .createCode(exchange.request()
                                        .header("authorization")
                                        .orElse(""))
                : "";
        return ConsoleBodies.answer(exchange, Map.of("path", "/ui" + fragment));
    }

    private CompletionStage<Void> redeem(Exchange exchange) {
        String token =
                browsers.get().redeem(exchange.request().header(CODE_HEADER).orElse(""));
        return ConsoleBodies.answer(
                exchange, PlainJson.object("token", token, "expires_in", BrowserSignIn.SESSION_LIFETIME.toSeconds()));
    }
}
