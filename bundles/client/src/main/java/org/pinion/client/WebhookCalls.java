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
package org.pinion.client;

import java.net.URI;
import java.util.List;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.webhooks.NewWebhook;
import org.pinion.json.model.webhooks.Webhook;
import org.pinion.json.model.webhooks.WebhookDelivery;

/** Manages the receivers of events. See {@link ClusterTopics} for threads and errors. */
public final class WebhookCalls {
    private final DocumentCalls calls;

    WebhookCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /**
     * Adds a receiver for some types of events, or for all if none is given. The result contains the signing
     * secret, so do not log it.
     */
    public NewWebhook create(String name, URI url, String... events) {
        DocumentRequest request =
                calls.request("POST", "/webhooks/{name}", name).with("url", url);
        return (events.length == 0 ? request : request.with("event", List.of(events))).one(NewWebhook.class);
    }

    /** A webhook with its signing secret, which the removal of a peer can replace. */
    public NewWebhook secret(String name) {
        return calls.request("POST", "/webhooks/{name}/secret", name).one(NewWebhook.class);
    }

    /** The webhooks with their queues. */
    public List<Webhook> list() {
        return calls.request("GET", "/webhooks").list(Webhook.class);
    }

    /** Removes a webhook and the events that wait for it. */
    public CommandResult remove(String name) {
        return calls.request("DELETE", "/webhooks/{name}", name).one(CommandResult.class);
    }

    /** Sends a signed test event. Fails with 502 if the receiver does not accept it. */
    public CommandResult test(String name) {
        return calls.request("POST", "/webhooks/{name}/test", name).one(CommandResult.class);
    }

    /** Enables a webhook that its receiver has disabled with the status 410. */
    public CommandResult enable(String name) {
        return calls.request("POST", "/webhooks/{name}/enable", name).one(CommandResult.class);
    }

    /** The latest attempts to deliver events, newest first. */
    public List<WebhookDelivery> deliveries(boolean onlyFailed, int limit) {
        return attempts(onlyFailed, limit).list(WebhookDelivery.class);
    }

    /** The latest attempts for one webhook, newest first. */
    public List<WebhookDelivery> deliveries(String name, boolean onlyFailed, int limit) {
        return attempts(onlyFailed, limit).with("name", name).list(WebhookDelivery.class);
    }

    private DocumentRequest attempts(boolean onlyFailed, int limit) {
        return calls.request("GET", "/webhook-deliveries")
                .with("failed", onlyFailed)
                .with("limit", limit);
    }
}
