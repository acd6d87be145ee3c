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
package org.pinion.itests.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestPeer;

/** Many clients that each upload a file of their own to one peer, all at the same time. */
final class UploadCrowd {
    private static final int MEGABYTES = 10;
    private static final int SOCKET_SIZES = 3;
    private static final Duration LIMIT = Duration.ofMinutes(30);
    private static final Pattern CID = Pattern.compile("\\b(Qm[1-9A-Za-z]{44}|bafy[2-7a-z]{55})\\b");

    private static final Pattern REFUSAL = Pattern.compile("(?is)HTTP/1.1 503.*\\nRetry-After:");
    private static final Pattern FAILURE = Pattern.compile("(?i)error\"|\\nX-Stream-Error: *[^\\s]|failed: ");

    /** Where the uploads go. The first four are sent by curl. Only ctl tries again. */
    enum Target {
        REST("restapi", "/add"),
        NAME("restapi", "/names/crowd/content"),
        PROXY("ipfsproxy", "/api/v0/add"),
        RPC("kuborpc", "/api/v0/add"),
        /** See {@link SocketUpload}. */
        SOCKET("restapi", "/add"),
        CTL("restapi", "");

        private final String api;
        private final String path;

        Target(String api, String path) {
            this.api = api;
            this.path = path;
        }
    }

    /** The uploads that were stored, by their CIDs, the number that got 503 with {@code Retry-After}, and the errors of all others. */
    record Outcome(Map<String, Path> stored, int toldToRetry, List<String> failures) {}

    private final Path folder;
    private final List<Path> files = new ArrayList<>();
    private int round;

    UploadCrowd(Path folder, int clients) throws IOException {
        this.folder = Files.createDirectories(folder);
        for (int i = 0; i < clients; i++) {
            files.add(RandomFile.make(folder.resolve(i + ".bin"), MEGABYTES, i));
        }
    }

    /** Each call cuts the files into blocks of another size, so that the peers have none of them. The sizes of {@code SOCKET} repeat, which bounds the disk space of a long run. */
    Outcome send(TestPeer peer, Target target) throws IOException {
        round++;
        String chunker = "size-" + (target == Target.SOCKET ? (255 << 10) - round % SOCKET_SIZES : (256 << 10) - round);
        String query = target == Target.NAME ? "" : "?chunker=" + chunker;
        List<String> outputs = switch (target) {
            case CTL -> inThreads(file -> ctl(peer, chunker, file));
            case SOCKET -> inThreads(file -> SocketUpload.post(peer.port(target.api), target.path + query, file));
            default -> curl(Machine.LOOPBACK.url(peer.port(target.api)) + target.path + query);
        };
        Map<String, Path> stored = new HashMap<>();
        int toldToRetry = 0;
        List<String> failures = new ArrayList<>();
        for (int i = 0; i < files.size(); i++) {
            String output = outputs.get(i);
            Matcher cid = CID.matcher(output);
            if (REFUSAL.matcher(output).find()) {
                toldToRetry++;
            } else if (cid.find() && !FAILURE.matcher(output).find()) {
                stored.put(cid.group(), files.get(i));
            } else {
                failures.add(output);
            }
        }
        return new Outcome(stored, toldToRetry, failures);
    }

    private static String ctl(TestPeer peer, String chunker, Path file) {
        Program.Result result = peer.ctlWithin(LIMIT, "add", "-Q", "--chunker", chunker, file.toString());
        return result.exitCode() == 0 ? result.out() : "failed: " + result.err();
    }

    private List<String> inThreads(Function<Path, String> upload) {
        Map<Path, String> outputs = new ConcurrentHashMap<>();
        files.stream()
                .map(file -> Bench.inThread(() -> outputs.put(file, upload.apply(file))))
                .toList()
                .forEach(CompletableFuture::join);
        return files.stream().map(outputs::get).toList();
    }

    /** The clients would be on other machines, so they yield the cores to the peers. */
    private List<String> curl(String url) throws IOException {
        Program.script(LIMIT, Map.of("URL", url), folder, """
                for file in *.bin; do
                    { nice -n 10 curl -isS --noproxy '*' -F "file=@$file" "$URL" || echo 'failed: curl'; } >"$file.out" 2>&1 &
                done
                wait
                """).expectSuccess();
        List<String> outputs = new ArrayList<>();
        for (Path file : files) {
            outputs.add(Files.readString(Path.of(file + ".out")));
        }
        return outputs;
    }
}
