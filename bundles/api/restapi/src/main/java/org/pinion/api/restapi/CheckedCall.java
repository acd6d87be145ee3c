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
package org.pinion.api.restapi;

import java.io.IOException;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Redaction;
import org.pinion.json.PlainJson;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.PinParameters;

/** A request whose parameters were checked against an endpoint's declaration. */
final class CheckedCall implements EndpointCall {
    private static final int MAX_BODY_BYTES = 1 << 20;

    private final Endpoint endpoint;
    private final Exchange exchange;
    private final Map<String, List<String>> values = new HashMap<>();

    /**
     * Checks the parameters.
     *
     * @throws ClusterException {@code BAD_REQUEST} that names the parameter, its value and what is allowed
     */
    CheckedCall(Endpoint endpoint, Exchange exchange) {
        this.endpoint = endpoint;
        this.exchange = exchange;
        for (Parameter parameter : endpoint.parameters()) {
            List<String> given = given(parameter);
            if (given.isEmpty() && parameter.required()) {
                throw PinParameters.bad("parameter " + parameter.name() + " is required");
            }
            ApiSchema schema = itemSchema(parameter);
            given.forEach(text -> check(parameter, schema, text));
            Object fallback = schema.keywords().get("default");
            values.put(parameter.name(), given.isEmpty() && fallback != null ? List.of(fallback.toString()) : given);
        }
    }

    /** The schema of one value of a parameter, which may be repeated. */
    static ApiSchema itemSchema(Parameter parameter) {
        return parameter.schema().keywords().get("items") instanceof ApiSchema items ? items : parameter.schema();
    }

    /** An empty value that {@link EmptyParameters} has let pass counts as missing. */
    private List<String> given(Parameter parameter) {
        Exchange.Request request = exchange.request();
        List<String> given = switch (parameter.location()) {
            case PATH -> List.of(request.variable(parameter.name()));
            case QUERY -> request.query().getOrDefault(parameter.name(), List.of());
            case HEADER -> request.headers().getOrDefault(parameter.name().toLowerCase(Locale.ROOT), List.of());
        };
        return given.stream().filter(text -> !text.isEmpty()).toList();
    }

    private static void check(Parameter parameter, ApiSchema schema, String text) {
        if (schema.keywords().get("enum") instanceof List<?> choices
                && choices.stream().noneMatch(choice -> choice.toString().equals(text))) {
            throw invalid(parameter, text, "is not one of " + choices);
        }
        if (schema.type().equals("boolean") && !text.equals("true") && !text.equals("false")) {
            throw invalid(parameter, text, "is not true or false");
        }
        boolean whole = schema.type().equals("integer");
        if (whole || schema.type().equals("number")) {
            BigDecimal number;
            try {
                number =
                        whole ? BigDecimal.valueOf(Long.parseLong(text)) : BigDecimal.valueOf(Double.parseDouble(text));
            } catch (NumberFormatException e) {
                throw invalid(parameter, text, whole ? "is not a whole number" : "is not a number");
            }
            if (schema.keywords().get("minimum") instanceof Number min && compare(number, min) < 0) {
                throw invalid(parameter, text, "is less than " + min);
            }
            if (schema.keywords().get("maximum") instanceof Number max && compare(number, max) > 0) {
                throw invalid(parameter, text, "is greater than " + max);
            }
        }
    }

    private static int compare(BigDecimal number, Number limit) {
        return number.compareTo(new BigDecimal(limit.toString()));
    }

    private static ClusterException invalid(Parameter parameter, String text, String fault) {
        String shown = parameter.isSecret() ? Redaction.HIDDEN : text;
        return PinParameters.bad("parameter " + parameter.name() + " invalid: \"" + shown + "\" " + fault);
    }

    @Override
    public String text(String parameter) {
        List<String> texts = texts(parameter);
        return texts.isEmpty() ? "" : texts.get(0);
    }

    @Override
    public long integer(String parameter) {
        String text = text(parameter);
        return text.isEmpty() ? 0 : Long.parseLong(text);
    }

    @Override
    public boolean flag(String parameter) {
        return text(parameter).equals("true");
    }

    @Override
    public List<String> texts(String parameter) {
        List<String> texts = values.get(parameter);
        if (texts == null) {
            throw new IllegalStateException("endpoint " + endpoint + " declares no parameter " + parameter);
        }
        return texts;
    }

    @Override
    public Map<String, ?> body() throws IOException {
        byte[] body = exchange.body().readNBytes(MAX_BODY_BYTES + 1);
        if (body.length > MAX_BODY_BYTES) {
            throw new ClusterException(ErrorCode.TOO_LARGE, "body is larger than " + MAX_BODY_BYTES + " bytes");
        }
        return readObject(body);
    }

    @Override
    public Exchange exchange() {
        return exchange;
    }

    @Override
    public boolean maySeeSecrets() {
        return SensitiveHandler.admits(exchange);
    }

    /**
     * Reads a request body.
     *
     * @throws ClusterException {@code BAD_REQUEST} if it is not one JSON object
     */
    static Map<String, @Nullable Object> readObject(byte[] body) {
        try {
            return PlainJson.readObject(body);
        } catch (IllegalArgumentException e) {
            throw PinParameters.bad("error decoding request body: " + e.getMessage());
        }
    }
}
