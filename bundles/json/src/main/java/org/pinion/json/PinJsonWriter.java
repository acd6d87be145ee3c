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
package org.pinion.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.io.SerializedString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.capacity.FetchProgress;
import org.pinion.spi.capacity.PinSize;
import org.pinion.spi.capacity.Sized;
import org.pinion.spi.privacy.Privacy;

/**
 * Writes pins and their statuses with the keys, the order and the empty values of IPFS Cluster. A writer caches the text
 * of peer IDs and times, so use one for a whole list. Not thread-safe.
 */
public final class PinJsonWriter {
    /** The key of the {@link Privacy#text} in a line of an export. */
    public static final String PRIVACY = "privacy";

    // Lists have millions of rows, so the keys are encoded once.
    private static final SerializedString REPLICATION_FACTOR_MIN = new SerializedString("replication_factor_min");
    private static final SerializedString REPLICATION_FACTOR_MAX = new SerializedString("replication_factor_max");
    private static final SerializedString NAME = new SerializedString("name");
    private static final SerializedString MODE = new SerializedString("mode");
    private static final SerializedString SHARD_SIZE = new SerializedString("shard_size");
    private static final SerializedString USER_ALLOCATIONS = new SerializedString("user_allocations");
    private static final SerializedString EXPIRE_AT = new SerializedString("expire_at");
    private static final SerializedString METADATA = new SerializedString("metadata");
    private static final SerializedString PIN_UPDATE = new SerializedString("pin_update");
    private static final SerializedString ORIGINS = new SerializedString("origins");
    private static final SerializedString CID = new SerializedString("cid");
    private static final SerializedString TYPE = new SerializedString("type");
    private static final SerializedString ALLOCATIONS = new SerializedString("allocations");
    private static final SerializedString MAX_DEPTH = new SerializedString("max_depth");
    private static final SerializedString REFERENCE = new SerializedString("reference");
    private static final SerializedString TIMESTAMP = new SerializedString("timestamp");
    private static final SerializedString CREATED = new SerializedString("created");
    private static final SerializedString PEER_MAP = new SerializedString("peer_map");
    private static final SerializedString PEERNAME = new SerializedString("peername");
    private static final SerializedString IPFS_PEER_ID = new SerializedString("ipfs_peer_id");
    private static final SerializedString IPFS_PEER_ADDRESSES = new SerializedString("ipfs_peer_addresses");
    private static final SerializedString STATUS = new SerializedString("status");
    private static final SerializedString ERROR = new SerializedString("error");
    private static final SerializedString ATTEMPT_COUNT = new SerializedString("attempt_count");
    private static final SerializedString PRIORITY_PIN = new SerializedString("priority_pin");

    // Most pins share these seven fields, which would take a third of the time to write one by one.
    private static final SerializedString PLAIN_STORED = plainOptions(PinForm.STORED);
    private static final SerializedString PLAIN_SUBMITTED = plainOptions(PinForm.SUBMITTED);

    private final ValueWriter values;

    /**
     * Creates a writer for generators of {@link GoJson}.
     *
     * @param offsets gives the UTC offset in which a time is written
     */
    public PinJsonWriter(Function<Instant, ZoneOffset> offsets) {
        this.values = new ValueWriter(offsets);
    }

    /** Writes a pin as one object. */
    public void pin(JsonGenerator out, Pin pin, PinForm form) throws IOException {
        out.writeStartObject();
        pinFields(out, pin, form);
        out.writeEndObject();
    }

    /** Writes a line of an export. Unless the content is public, it has the field {@value #PRIVACY}, which IPFS Cluster ignores. */
    public void exportedPin(JsonGenerator out, Pin pin, PinForm form, Privacy privacy) throws IOException {
        out.writeStartObject();
        pinFields(out, pin, form);
        if (!privacy.equals(Privacy.PUBLIC)) {
            out.writeStringField(PRIVACY, privacy.text());
        }
        out.writeEndObject();
    }

    /** Writes the response to a pin request, with the former values of the options that it has replaced, if there are any. */
    public void submittedPin(JsonGenerator out, Pin pin, Map<String, String> replaced) throws IOException {
        out.writeStartObject();
        pinFields(out, pin, PinForm.SUBMITTED);
        if (!replaced.isEmpty()) {
            out.writeFieldName("replaced");
            ValueWriter.metadata(out, new TreeMap<>(replaced), false);
        }
        out.writeEndObject();
    }

    /** Writes a stored pin as one object, with its size. */
    public void sizedPin(JsonGenerator out, Sized<Pin> pin) throws IOException {
        out.writeStartObject();
        pinFields(out, pin.item(), PinForm.STORED);
        sizeFields(out, pin.size());
        out.writeEndObject();
    }

    private static void sizeFields(JsonGenerator out, @Nullable PinSize size) throws IOException {
        if (size == null) {
            out.writeNullField("size");
            return;
        }
        out.writeNumberField("size", size.bytes());
        if (size.estimated()) {
            out.writeBooleanField("size_estimated", true);
        }
    }

    private void pinFields(JsonGenerator out, Pin pin, PinForm form) throws IOException {
        PinOptions options = pin.options();
        key(out, REPLICATION_FACTOR_MIN).writeNumber(options.replicationMin());
        key(out, REPLICATION_FACTOR_MAX).writeNumber(options.replicationMax());
        key(out, NAME).writeString(GoJson.wellFormed(options.name()));
        PinMode mode = form == PinForm.EXPORTED ? PinMode.ofDepth(pin.maxDepth()) : options.mode();
        if (out.getPrettyPrinter() == null && mode == PinMode.RECURSIVE && isPlain(options)) {
            out.writeRaw(form == PinForm.SUBMITTED ? PLAIN_SUBMITTED : PLAIN_STORED);
        } else {
            // An update is a copy of a stored pin and has its empty values.
            otherOptions(out, options, mode, form == PinForm.SUBMITTED && isUpdate(pin) ? PinForm.STORED : form);
        }
        values.cid(key(out, CID), pin.cid());
        key(out, TYPE).writeString(pin.type().text());
        values.peers(key(out, ALLOCATIONS), pin.allocations(), false);
        key(out, MAX_DEPTH).writeNumber(pin.maxDepth());
        values.cid(key(out, REFERENCE), pin.reference());
        values.time(key(out, TIMESTAMP), pin.timestamp());
    }

    private static boolean isPlain(PinOptions options) {
        return options.shardSize() == 0
                && options.userAllocations().isEmpty()
                && options.expireAt() == null
                && options.metadata().isEmpty()
                && options.pinUpdate() == null
                && options.origins().isEmpty();
    }

    /** The fields after the name of a pin without further options, with a leading comma. */
    private static SerializedString plainOptions(PinForm form) {
        ByteArrayOutputStream object = new ByteArrayOutputStream();
        try (JsonGenerator out = GoJson.compact(object)) {
            out.writeStartObject();
            new PinJsonWriter(time -> ZoneOffset.UTC).otherOptions(out, PinOptions.NONE, PinMode.RECURSIVE, form);
            out.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String text = object.toString(StandardCharsets.UTF_8);
        return new SerializedString("," + text.substring(1, text.length() - 1));
    }

    private void otherOptions(JsonGenerator out, PinOptions options, PinMode mode, PinForm form) throws IOException {
        boolean exported = form == PinForm.EXPORTED;
        boolean submitted = form == PinForm.SUBMITTED;
        key(out, MODE).writeString(mode.text());
        ValueWriter.unsigned(key(out, SHARD_SIZE), options.shardSize());
        values.peers(key(out, USER_ALLOCATIONS), exported ? List.of() : options.userAllocations(), true);
        values.time(key(out, EXPIRE_AT), options.expireAt());
        ValueWriter.metadata(key(out, METADATA), options.metadata(), !submitted);
        values.cid(key(out, PIN_UPDATE), options.pinUpdate());
        ValueWriter.strings(key(out, ORIGINS), options.origins(), submitted);
    }

    private static boolean isUpdate(Pin pin) {
        Cid source = pin.options().pinUpdate();
        return source != null && !source.equals(pin.cid());
    }

    /** Writes the status of a pin on every peer as one object. */
    public void status(JsonGenerator out, GlobalPinInfo info) throws IOException {
        out.writeStartObject();
        statusFields(out, info, Map.of());
        out.writeEndObject();
    }

    /** Writes a status as one object, with the size of the pin and the progress of the peers that are fetching it. */
    public void sizedStatus(JsonGenerator out, Sized<GlobalPinInfo> status) throws IOException {
        out.writeStartObject();
        statusFields(out, status.item(), status.progress());
        sizeFields(out, status.size());
        out.writeEndObject();
    }

    private void statusFields(JsonGenerator out, GlobalPinInfo info, Map<PeerId, FetchProgress> progress)
            throws IOException {
        values.cid(key(out, CID), info.cid());
        boolean unknown = info.created() == null;
        key(out, NAME).writeString(GoJson.wellFormed(info.name()));
        values.peers(key(out, ALLOCATIONS), info.allocations(), unknown);
        ValueWriter.strings(key(out, ORIGINS), info.origins(), unknown || isUnpinnedEverywhere(info));
        values.time(key(out, CREATED), info.created());
        ValueWriter.metadata(key(out, METADATA), info.metadata(), true);
        key(out, PEER_MAP).writeStartObject();
        for (Map.Entry<PeerId, PeerPinStatus> entry : info.peers().entrySet()) {
            key(out, values.text(entry.getKey())).writeStartObject();
            peerStatus(out, entry.getValue());
            FetchProgress fetch = progress.get(entry.getKey());
            if (fetch != null) {
                out.writeNumberField("fetched_bytes", fetch.bytes());
                if (fetch.totalBytes() > 0) {
                    out.writeNumberField("total_bytes", fetch.totalBytes());
                }
            }
            out.writeEndObject();
        }
        out.writeEndObject();
    }

    private void peerStatus(JsonGenerator out, PeerPinStatus status) throws IOException {
        key(out, PEERNAME).writeString(GoJson.wellFormed(status.peername()));
        if (status.ipfsPeerId() != null) {
            key(out, IPFS_PEER_ID).writeString(values.text(status.ipfsPeerId()));
        }
        if (!status.ipfsAddresses().isEmpty()) {
            ValueWriter.strings(key(out, IPFS_PEER_ADDRESSES), status.ipfsAddresses(), false);
        }
        key(out, STATUS).writeString(status.status().text());
        values.time(key(out, TIMESTAMP), status.timestamp());
        key(out, ERROR).writeString(GoJson.wellFormed(status.error()));
        key(out, ATTEMPT_COUNT).writeNumber(status.attemptCount());
        key(out, PRIORITY_PIN).writeBoolean(status.priorityPin());
    }

    private static boolean isUnpinnedEverywhere(GlobalPinInfo info) {
        for (PeerPinStatus peer : info.peers().values()) {
            if (peer.status() != TrackerStatus.UNPINNED) {
                return false;
            }
        }
        return !info.peers().isEmpty();
    }

    private static JsonGenerator key(JsonGenerator out, SerializedString key) throws IOException {
        out.writeFieldName(key);
        return out;
    }
}
