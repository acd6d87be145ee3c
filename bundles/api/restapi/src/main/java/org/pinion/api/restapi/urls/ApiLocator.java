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
package org.pinion.api.restapi.urls;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.internal.HttpListening;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.ApiUrls;
import org.pinion.toolkit.internal.PublicGateway;
import org.pinion.toolkit.internal.RemoteAccess;

/** Chooses the URL of an API. It is activated by the first link or endpoint that somebody asks for. Thread-safe. */
@Component(
        name = "org.pinion.api.restapi.urls",
        service = ApiUrls.class,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class ApiLocator implements ApiUrls {
    private static final String GATEWAY = "gateway";
    private static final String REST_API = "restapi";

    private final Parts parts;

    /** The services that it uses need not be available. */
    @Activate
    public ApiLocator(BundleContext context) {
        parts = new Parts(context);
    }

    @Override
    public Location locate(String api, Exchange.@Nullable Request from) {
        // The console has the addresses of the REST API.
        String name = api.equals("webui") ? REST_API : api;
        CallerHost caller = from == null ? CallerHost.UNKNOWN : CallerHost.of(from, trustedProxies());
        String configured = configured(name, caller);
        if (!configured.isEmpty()) {
            return new Location(configured, "");
        }
        RemoteAccess remote = parts.of(RemoteAccess.class).now();
        Optional<String> opened = remote == null ? Optional.empty() : remote.url(api, caller.name());
        if (opened.isPresent()) {
            return new Location(opened.get(), "");
        }
        return listenerUrls(name, caller).stream()
                .min(Comparator.comparing(ApiUrls::isLoopback))
                .map(url -> describe(name, url, remote))
                .orElseGet(() -> new Location("", whyAbsent(name)));
    }

    private String configured(String api, CallerHost caller) {
        if (api.equals(REST_API)) {
            return caller.proxyUrl();
        }
        PublicGateway named =
                api.equals(GATEWAY) ? parts.of(PublicGateway.class).now() : null;
        return named == null ? "" : named.url();
    }

    private List<Multiaddr> trustedProxies() {
        HttpApi rest = service(REST_API);
        return rest == null ? List.of() : rest.access().trustedProxies();
    }

    private @Nullable HttpApi service(String api) {
        return parts.of(HttpApi.class, "(component.name=org.pinion.api." + api + ")")
                .now();
    }

    private List<String> listenerUrls(String api, CallerHost caller) {
        HttpApi service = service(api);
        return service == null
                ? List.of()
                : ListenerUrls.of(bound(api), service.settings().tls(), caller.name());
    }

    private List<Multiaddr> bound(String listener) {
        HttpListening state =
                parts.of(HttpListening.class, "(pinion.api=" + listener + ")").now();
        return state == null ? List.of() : state.addresses();
    }

    private static Location describe(String api, String url, @Nullable RemoteAccess remote) {
        if (ApiUrls.isLoopback(url)) {
            // Under the name localhost the gateway gives each site an origin of its own, where absolute paths work.
            return new Location(
                    api.equals(GATEWAY) ? url.replaceFirst("^http://127\\.0\\.0\\.1\\b", "http://localhost") : url,
                    "This address works only on the peer's machine. " + remedy(api, remote));
        }
        return new Location(
                url,
                url.startsWith("https:")
                        ? ""
                        : "Warning: this address has no TLS, so others on the network can read what is sent. "
                                + remedy(api, remote));
    }

    private static String remedy(String api, @Nullable RemoteAccess remote) {
        if (remote == null) {
            return "This peer does not run the feature pinion-access-remote, so an administrator has to give the section api."
                    + api + " an address for other machines and a certificate.";
        }
        return remote.url(REST_API, "").isPresent()
                ? "Remote access is open, but not for this API; \"remote status\" shows an administrator why."
                : "For other machines, an administrator opens an address with TLS by \"remote open\".";
    }

    private static String whyAbsent(String api) {
        return switch (api) {
            case GATEWAY ->
                "This peer has no gateway; an administrator can set api.webui.gateway_url to the URL of another one.";
            case "s3" -> "This peer does not serve S3; an administrator switches it on with \"s3 setup\".";
            default -> "This peer does not serve " + api + " over TCP.";
        };
    }

    /** Gives the services back. */
    @Deactivate
    public void close() {
        parts.close();
    }
}
