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
package org.pinion.api.gateway;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.CodecRegistry;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.HeaderValue;

/**
 * The response format that a request selects.
 *
 * @param kind the format
 * @param accepted parameters of the media type in {@code Accept} that selected it; null if {@code Accept} did not
 * @param order of the blocks of a CAR, as requested
 * @param dups whether a CAR repeats blocks that occur more than once
 * @param scope {@code all}, {@code entity} or {@code block}
 * @param from first byte of the file that a CAR is to hold; negative = from its end
 * @param to last byte; {@link Long#MAX_VALUE} = to its end, negative = from its end
 */
record ResponseFormat(
        Kind kind,
        @Nullable Map<String, String> accepted,
        String order,
        boolean dups,
        String scope,
        long from,
        long to) {
    private static final String CAR = "application/vnd.ipld.car";
    private static final String DFS = "dfs";

    /** The formats. */
    enum Kind {
        /** One block. */
        RAW("raw", "application/vnd.ipld.raw"),
        /** Blocks in an archive. */
        CAR("car", ResponseFormat.CAR),
        /** Files in an archive. */
        TAR("tar", "application/x-tar"),
        /** One block of that codec. */
        DAG_JSON("dag-json", "application/vnd.ipld.dag-json"),
        /** One block of that codec. */
        DAG_CBOR("dag-cbor", "application/vnd.ipld.dag-cbor"),
        /** One block of JSON with or without links; a file is served as with {@link #FILES}. */
        JSON("json", "application/json"),
        /** One block of CBOR with or without links; a file is served as with {@link #FILES}. */
        CBOR("cbor", "application/cbor"),
        /** The signed record of an IPNS key. */
        IPNS_RECORD("ipns-record", IpnsRecord.MEDIA_TYPE),
        /** The default: deserialized files and directory listings. */
        FILES("", "");

        private final String parameter;
        private final String mediaType;

        Kind(String parameter, String mediaType) {
            this.parameter = parameter;
            this.mediaType = mediaType;
        }

        String mediaType() {
            return mediaType;
        }

        /** Its name in the query. */
        String parameter() {
            return parameter;
        }

        /** Whether a client can verify the response, which a browser never runs. */
        boolean isVerifiable() {
            return this == RAW || this == CAR || this == IPNS_RECORD;
        }

        boolean isJson() {
            return this == JSON || this == DAG_JSON;
        }

        /** The format that serves the blocks of a codec; null for codecs other than JSON and CBOR. */
        static @Nullable Kind of(long codec) {
            if (codec == CodecRegistry.DAG_JSON) {
                return DAG_JSON;
            } else if (codec == Cid.DAG_CBOR) {
                return DAG_CBOR;
            }
            return codec == CodecRegistry.JSON ? JSON : codec == CodecRegistry.CBOR ? CBOR : null;
        }
    }

    /** The format that the query names, or else the first known one in {@code Accept}. */
    static ResponseFormat of(Exchange.Request request) {
        String wanted = request.parameter("format");
        Kind kind = Kind.FILES;
        if (!wanted.isEmpty()) {
            // Other values are not meant for the gateway: pages add format=webp to the URLs of images, for example.
            kind = Stream.of(Kind.values())
                    .filter(known -> known.parameter.equals(wanted))
                    .findFirst()
                    .orElse(Kind.FILES);
        }
        boolean negotiated = kind == Kind.FILES;
        for (String header : request.headers().getOrDefault("accept", List.of())) {
            for (String part : header.split(",")) {
                HeaderValue value = HeaderValue.parse(part);
                String type = value.value().toLowerCase(Locale.ROOT);
                Kind accepted = Stream.of(Kind.values())
                        .filter(known -> known != Kind.FILES && known.mediaType.equals(type))
                        .findFirst()
                        .orElse(null);
                if (accepted != null && (kind == accepted || negotiated)) {
                    return of(accepted, request, value.parameters(), negotiated);
                } else if (accepted == null && type.startsWith("application/vnd.ip") && negotiated) {
                    throw new HttpStatusException(400, "unsupported response format requested: " + type);
                }
            }
        }
        return of(kind, request, Map.of(), false);
    }

    private static ResponseFormat of(
            Kind kind, Exchange.Request request, Map<String, String> parameters, boolean accepted) {
        if (kind == Kind.CAR) {
            return car(request, parameters, accepted);
        }
        return new ResponseFormat(kind, accepted ? parameters : null, DFS, false, "all", 0, Long.MAX_VALUE);
    }

    private static ResponseFormat car(Exchange.Request request, Map<String, String> accepted, boolean chosen) {
        String version = parameter(request, "car-version", accepted.getOrDefault("version", "1"));
        if (!version.equals("1") && !version.equals("any")) {
            throw new HttpStatusException(400, "unsupported " + CAR + " version: only version=1 is supported");
        }
        String order = parameter(request, "car-order", accepted.getOrDefault("order", DFS));
        if (!order.equals(DFS) && !order.equals("unk")) {
            throw new HttpStatusException(400, "unsupported " + CAR + " block order: only order=dfs is supported");
        }
        String dups = parameter(request, "car-dups", accepted.getOrDefault("dups", "n"));
        if (!dups.equals("y") && !dups.equals("n")) {
            throw new HttpStatusException(400, "unsupported " + CAR + " dups: \"" + dups + "\" is not y or n");
        }
        String range = request.parameter("entity-bytes");
        String scope = parameter(request, "dag-scope", range.isEmpty() ? "all" : "entity");
        if (!scope.equals("all") && !scope.equals("entity") && !scope.equals("block")) {
            throw new HttpStatusException(400, "unsupported dag-scope: \"" + scope + "\" is not all, entity or block");
        }
        String[] ends = range.isEmpty() ? new String[] {"0", "*"} : range.split(":", -1);
        try {
            if (ends.length != 2) {
                throw new NumberFormatException(range);
            }
            long to = ends[1].equals("*") ? Long.MAX_VALUE : Long.parseLong(ends[1]);
            return new ResponseFormat(
                    Kind.CAR, chosen ? accepted : null, order, dups.equals("y"), scope, Long.parseLong(ends[0]), to);
        } catch (NumberFormatException e) {
            throw new HttpStatusException(400, "invalid entity-bytes: \"" + range + "\" is not from:to");
        }
    }

    private static String parameter(Exchange.Request request, String name, String otherwise) {
        String value = request.parameter(name);
        return value.isEmpty() ? otherwise : value;
    }
}
