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

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.pinion.json.GoJson;
import org.pinion.json.PinForm;
import org.pinion.json.PinJsonWriter;
import org.pinion.json.RecordWriter;
import org.pinion.spi.Alert;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.Metric;
import org.pinion.spi.PeerInfo;
import org.pinion.spi.Pin;
import org.pinion.spi.RepoGc;
import org.pinion.spi.adder.AddOutput;
import org.pinion.spi.capacity.Sized;
import org.pinion.spi.cluster.PinsetImport;
import org.pinion.spi.cluster.SettingDifference;
import org.pinion.spi.consensus.HistoryReport;
import org.pinion.spi.consensus.QuorumState;

/** Renders the API's records as {@code ipfs-cluster-ctl --enc json} prints them: indented, with a final line break. */
public final class JsonRenderer {
    private final Offsets offsets;

    /** A renderer that writes times with these offsets. */
    public JsonRenderer(Offsets offsets) {
        this.offsets = offsets;
    }

    private interface Form<T> {
        void write(JsonGenerator out, T value) throws IOException;
    }

    private static <T> String document(T value, Form<T> form) {
        ByteArrayOutputStream text = new ByteArrayOutputStream(1024);
        try (JsonGenerator out = GoJson.indented(text)) {
            form.write(out, value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        text.write('\n');
        return text.toString(StandardCharsets.UTF_8);
    }

    private static <T> String array(Collection<T> items, Form<T> form) {
        return document(items, (out, all) -> array(out, all, form));
    }

    private static <T> void array(JsonGenerator out, Collection<T> items, Form<T> form) throws IOException {
        out.writeStartArray();
        for (T item : items) {
            form.write(out, item);
        }
        out.writeEndArray();
    }

    private String pin(Pin pin, PinForm form) {
        return document(pin, (out, value) -> new PinJsonWriter(offsets::of).pin(out, value, form));
    }

    private RecordWriter records() {
        return new RecordWriter(offsets::of);
    }

    /** An error. */
    public String error(int code, String message) {
        return document(message, (out, text) -> RecordWriter.error(out, code, text));
    }

    /** A version. */
    public String version(String version) {
        return document(version, (out, text) -> {
            out.writeStartObject();
            out.writeStringField("version", text);
            out.writeEndObject();
        });
    }

    /** A peer's identity. */
    public String peer(PeerInfo peer) {
        return document(peer, RecordWriter::peer);
    }

    /** A pin that was read from the pin set. */
    public String pin(Pin pin) {
        return pin(pin, PinForm.STORED);
    }

    /** The response to a pin request. */
    public String submitted(Pin pin) {
        return pin(pin, PinForm.SUBMITTED);
    }

    /** The status of a pin. */
    public String status(GlobalPinInfo info) {
        return document(info, new PinJsonWriter(offsets::of)::status);
    }

    /** A stored pin with its size. */
    public String sizedPin(Sized<Pin> pin) {
        return document(pin, new PinJsonWriter(offsets::of)::sizedPin);
    }

    /** A status with the size of its pin and the progress of fetches. */
    public String sizedStatus(Sized<GlobalPinInfo> status) {
        return document(status, new PinJsonWriter(offsets::of)::sizedStatus);
    }

    /** Metrics as one array. */
    public String metrics(List<Metric> metrics) {
        return array(metrics, RecordWriter::metric);
    }

    /** Alerts as one array. */
    public String alerts(List<Alert> alerts) {
        return array(alerts, records()::alert);
    }

    /** Traffic by protocol, as one object. */
    public String bandwidth(SortedMap<String, Bandwidth> all) {
        return document(all, (out, protocols) -> {
            out.writeStartObject();
            for (Map.Entry<String, Bandwidth> protocol : protocols.entrySet()) {
                Bandwidth traffic = protocol.getValue();
                out.writeObjectFieldStart(protocol.getKey());
                out.writeNumberField("total_in", traffic.totalIn());
                out.writeNumberField("total_out", traffic.totalOut());
                out.writeFieldName("rate_in");
                out.writeNumber(decimal(traffic.rateIn()));
                out.writeFieldName("rate_out");
                out.writeNumber(decimal(traffic.rateOut()));
                out.writeEndObject();
            }
            out.writeEndObject();
        });
    }

    /** Formats a number as Go does: the shortest digits that identify it, with an exponent only at the extremes. */
    private static String decimal(double value) {
        double size = Math.abs(value);
        BigDecimal exact = new BigDecimal(Double.toString(value)).stripTrailingZeros();
        if (value == 0 || (size >= 1e-6 && size < 1e21)) {
            return exact.toPlainString();
        }
        return exact.toString().replace('E', 'e');
    }

    /** The Raft leader and each member's position in the log. */
    public String quorum(QuorumState state) {
        return document(state, RecordWriter::quorum);
    }

    /** The progress of an import. */
    public String imported(PinsetImport.Progress progress) {
        return document(progress, RecordWriter::imported);
    }

    /** What a compaction pruned, or would prune. */
    public String compacted(HistoryReport report) {
        return document(report, RecordWriter::compacted);
    }

    /** Settings that differ, as one array. */
    public String differences(List<SettingDifference> differences) {
        return array(differences, RecordWriter::difference);
    }

    /** Whether a peer is ready. */
    public String readiness(Readiness readiness) {
        return document(readiness, (out, state) -> {
            out.writeStartObject();
            out.writeBooleanField("ready", state.ready());
            out.writeFieldName("missing");
            array(out, state.missing(), JsonGenerator::writeString);
            out.writeEndObject();
        });
    }

    /** The current problems of a cluster, and the past ones if {@code past} is set. */
    public String troubles(ClusterTroubles troubles, boolean past) {
        return document(troubles, (out, all) -> {
            out.writeStartObject();
            out.writeFieldName("problems");
            array(out, all.problems(), RecordWriter::problem);
            if (past) {
                out.writeFieldName("past");
                array(out, all.past(), RecordWriter::problem);
            }
            out.writeEndObject();
        });
    }

    /** Strings as one array. */
    public String strings(Collection<String> texts) {
        return array(texts, JsonGenerator::writeString);
    }

    /** The results of a garbage collection. */
    public String collected(List<RepoGc> results) {
        return document(results, records()::collected);
    }

    /** One added entry. */
    public String added(AddOutput.Added line) {
        return document(line, records()::added);
    }

    /** Added entries as one array. */
    public String allAdded(List<AddOutput.Added> lines) {
        return array(lines, records()::added);
    }
}
