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

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * Prints the time of each stage and the slowest classes, and how many tests passed, failed, were flaky and were skipped, with the
 * reason for each skip. It exits with 1 unless the run was green. It runs straight from this file, so that it works
 * after a build that failed.
 *
 * <p>Arguments: the folder that test-stages.sh fills and, optionally, a file of allowed reasons; any other skip then fails the run.
 * For each stage the folder has {@code STAGE.log} with Maven's output, {@code STAGE.exit} with Maven's exit status or the reason
 * why it did not run, and JUnit's reports in the Open Test Reporting format below {@code STAGE/MODULE/}. Each line of
 * {@code times.txt} has the seconds and the name of a step or stage.
 */
final class TestSummary {
    private static final Pattern MODULE_NOT_BUILT = Pattern.compile("\\[INFO] (.+?) \\.* ?(FAILURE|SKIPPED)( \\[.*)?");
    private static final Pattern CLASS_RAN = Pattern.compile("\\[\\w+] Tests run: [1-9].* -- in ([\\w.]+).*");
    private static final Pattern MODULE_HAD_FAILURES = Pattern.compile("\\[ERROR] Tests run: (?!.* -- in ).*");
    private static final Pattern CLASS_IN_ID = Pattern.compile("\\[class(?:-template)?:([\\w.$]+)");
    private static final int MAX_LINE = 200;
    private static final int MAX_NAMES = 3;
    private static final int SLOWEST_CLASSES = 20;

    private enum Status {
        SUCCESSFUL,
        SKIPPED,
        FAILED
    }

    /** A test, or a container of tests such as a class, with the results of all its runs. */
    private static final class Node {
        final Set<Status> results = EnumSet.noneOf(Status.class);
        String name = "";
        String testClass = "";
        String reason = "";
        boolean isTest;
        boolean isClass;
        boolean isOutermostClass;
        Instant started = Instant.EPOCH;
        Duration duration = Duration.ZERO;
    }

    private final List<Node> nodes = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    public static void main(String[] arguments) throws IOException {
        Path folder = Path.of(arguments[0]);
        List<String> allowed = arguments.length < 2
                ? List.of("")
                : lines(Path.of(arguments[1])).stream()
                        .filter(line -> !line.isBlank() && !line.startsWith("#"))
                        .toList();
        TestSummary summary = new TestSummary();
        List<Path> logs = files(folder, 1, ".log");
        if (logs.isEmpty()) {
            summary.problems.add("no stage ran: " + folder + " has no log");
        }
        for (Path log : logs) {
            summary.readStage(folder, log.getFileName().toString().replaceFirst("\\.log$", ""));
        }
        summary.printTimes(folder.resolve("times.txt"));
        System.exit(summary.print(allowed) ? 0 : 1);
    }

    private void readStage(Path folder, String stage) throws IOException {
        Map<String, Node> byId = new TreeMap<>();
        Path reports = folder.resolve(stage);
        for (Path report : files(reports, Integer.MAX_VALUE, "open-test-report.xml")) {
            readReport(report, reports.relativize(report).getName(0).toString(), byId);
        }
        nodes.addAll(byId.values());

        Path exit = folder.resolve(stage + ".exit");
        String status = Files.exists(exit) ? String.join(" ", lines(exit)).strip() : "it was interrupted";
        if (!status.equals("0")) {
            problems.add("stage " + stage + ": " + (status.matches("\\d+") ? "Maven exited with " : "") + status);
        } else if (byId.values().stream().noneMatch(node -> node.isTest || node.results.contains(Status.SKIPPED))) {
            problems.add("stage " + stage + " found no tests");
        }
        readLog(folder.resolve(stage + ".log"), List.copyOf(byId.values()));
    }

    /** Notes the modules that did not run, and whatever Maven saw that the reports lack. */
    private void readLog(Path log, List<Node> reported) throws IOException {
        Set<String> classes = new HashSet<>();
        reported.forEach(node -> classes.add(node.testClass.split("\\$", 2)[0]));
        boolean hasFailures = reported.stream().anyMatch(node -> node.results.contains(Status.FAILED));
        List<String> notRun = new ArrayList<>();
        for (String colored : lines(log)) {
            String line = colored.replaceAll("\u001b\\[[0-9;]*m", "");
            Matcher module = MODULE_NOT_BUILT.matcher(line);
            Matcher ran = CLASS_RAN.matcher(line);
            if (module.matches() && !module.group(1).equals("BUILD")) {
                if (module.group(2).equals("FAILURE")) {
                    problems.add("module failed: " + module.group(1));
                } else {
                    notRun.add(module.group(1));
                }
            } else if (ran.matches() && classes.add(ran.group(1))) {
                problems.add(ran.group(1) + " ran but left no report");
            } else if (!hasFailures && MODULE_HAD_FAILURES.matcher(line).matches()) {
                problems.add("Maven saw failures that no report has: " + line);
            }
        }
        if (!notRun.isEmpty()) {
            problems.add("modules that did not run: " + String.join(", ", notRun));
        }
    }

    /** A rerun writes another report, in which the test has the same unique id. */
    private void readReport(Path report, String module, Map<String, Node> byId) throws IOException {
        // Names and messages of tests can hold characters that XML forbids.
        String xml = new String(Files.readAllBytes(report), UTF_8)
                .replaceAll("[\\x00-\\x08\\x0b\\x0c\\x0e-\\x1f\\ufffe\\uffff]|&#(x[0-9a-fA-F]+|[0-9]+);", " ");
        Map<String, Node> running = new HashMap<>();
        try {
            XMLStreamReader reader = XMLInputFactory.newDefaultFactory().createXMLStreamReader(new StringReader(xml));
            readEvents(reader, module, byId, running);
        } catch (XMLStreamException truncated) {
            problems.add("a report of " + module + " is incomplete, as after a crash: " + report);
        }
        running.values().forEach(node -> node.results.add(Status.FAILED));
    }

    private static void readEvents(XMLStreamReader xml, String module, Map<String, Node> byId, Map<String, Node> running)
            throws XMLStreamException {
        String event = "";
        String name = "";
        Instant started = Instant.EPOCH;
        Node node = new Node();
        while (xml.hasNext()) {
            if (xml.next() != XMLStreamConstants.START_ELEMENT) {
                continue;
            }
            switch (xml.getLocalName()) {
                case "started" -> {
                    event = xml.getAttributeValue(null, "id");
                    started = time(xml);
                    Node parent = running.get(xml.getAttributeValue(null, "parentId"));
                    boolean isTop = parent == null || parent.testClass.isEmpty();
                    name = (isTop ? "" : parent.name + " > ") + xml.getAttributeValue(null, "name");
                }
                case "uniqueId" -> {
                    String id = xml.getElementText();
                    node = byId.computeIfAbsent(module + " " + id, key -> new Node());
                    Matcher testClass = CLASS_IN_ID.matcher(id);
                    node.name = name;
                    node.testClass = testClass.find() ? testClass.group(1) : "";
                    node.isClass = id.matches(".*\\[(nested-)?class(-template)?:[^]]*]");
                    node.isOutermostClass = node.isClass && id.indexOf('/') == id.lastIndexOf('/');
                    node.started = started;
                    running.put(event, node);
                }
                case "type" -> node.isTest = xml.getElementText().contains("TEST");
                case "finished" -> {
                    node = running.remove(xml.getAttributeValue(null, "id"));
                    node.duration = node.duration.plus(Duration.between(node.started, time(xml)));
                }
                case "result" ->
                    node.results.add(
                            switch (xml.getAttributeValue(null, "status")) {
                                case "SUCCESSFUL" -> Status.SUCCESSFUL;
                                case "SKIPPED", "ABORTED" -> Status.SKIPPED;
                                default -> Status.FAILED;
                            });
                case "reason", "throwable" -> node.reason = message(xml.getElementText());
                default -> {}
            }
        }
    }

    private static Instant time(XMLStreamReader event) {
        return Instant.parse(event.getAttributeValue(null, "time"));
    }

    private void printTimes(Path steps) throws IOException {
        if (Files.exists(steps)) {
            System.out.println("\nTime of each stage; some run side by side");
            lines(steps).stream().map(line -> line.split(" ", 2)).forEach(step -> printTime(Long.parseLong(step[0]), step[1]));
        }
        // A class with both tests and properties has a node in each engine.
        Map<String, Duration> classes = new TreeMap<>();
        nodes.stream()
                .filter(node -> node.isOutermostClass)
                .forEach(node -> classes.merge(node.testClass, node.duration, Duration::plus));
        System.out.println("\nSlowest classes");
        classes.entrySet().stream()
                .sorted(Map.Entry.<String, Duration>comparingByValue().reversed())
                .limit(SLOWEST_CLASSES)
                .forEach(entry -> printTime(entry.getValue().toSeconds(), entry.getKey()));
    }

    private static void printTime(long seconds, String name) {
        System.out.printf("%6s s  %s%n", seconds, name);
    }

    /** The message of a stack trace, on one line. */
    private static String message(String text) {
        String message = text.split("\n\tat ", 2)[0]
                .replaceFirst("^org\\.opentest4j\\.\\w+:?\\s*(Assumption failed:)?", "")
                .replaceAll("\\s+", " ")
                .strip();
        return message.isEmpty() ? "no reason given" : message;
    }

    /** Returns whether the run is green. */
    private boolean print(List<String> allowed) {
        List<Node> failed = new ArrayList<>();
        List<Node> flaky = new ArrayList<>();
        List<Node> skipped = new ArrayList<>();
        int passed = 0;
        for (Node node : nodes) {
            if (node.results.contains(Status.FAILED)) {
                (node.results.contains(Status.SUCCESSFUL) ? flaky : failed).add(node);
            } else if (node.results.contains(Status.SKIPPED)) {
                skipped.add(node);
            } else if (node.isTest) {
                passed++;
            }
        }
        System.out.println("\nTest summary");
        printSkips(skipped, allowed);
        flaky.forEach(node -> System.out.println("  FLAKY " + shortened(node.name + ": " + node.reason)));
        failed.forEach(node -> System.out.println("  FAILED " + shortened(node.name + ": " + node.reason)));
        problems.forEach(problem -> System.out.println("  PROBLEM " + problem));

        boolean green = failed.isEmpty() && problems.isEmpty();
        long classes = skipped.stream().filter(node -> node.isClass).count();
        System.out.printf(
                "%s: %s passed, %s failed, %s flaky, %s skipped%s%n",
                green ? "GREEN" : "RED",
                passed,
                failed.size(),
                flaky.size(),
                skipped.size(),
                classes == 0 ? "" : " (whole classes among them: " + classes + ")");
        return green;
    }

    private void printSkips(List<Node> skipped, List<String> allowed) {
        Map<String, List<Node>> byReason = new TreeMap<>();
        skipped.forEach(node -> byReason.computeIfAbsent(node.reason, key -> new ArrayList<>()).add(node));
        byReason.forEach((reason, same) -> {
            List<String> classes = same.stream().map(node -> node.name.split(" > ", 2)[0]).distinct().toList();
            String names = String.join(", ", classes.subList(0, Math.min(MAX_NAMES, classes.size())))
                    + (classes.size() > MAX_NAMES ? " and " + (classes.size() - MAX_NAMES) + " more" : "");
            System.out.println("  skipped " + same.size() + ": " + shortened(reason) + " (" + names + ")");
            if (allowed.stream().noneMatch(reason::contains)) {
                problems.add("this skip is not on the list of allowed ones: " + shortened(reason) + " (" + names + ")");
            }
        });
    }

    private static String shortened(String text) {
        return text.length() <= MAX_LINE ? text : text.substring(0, MAX_LINE) + "...";
    }

    private static List<String> lines(Path file) throws IOException {
        return new String(Files.readAllBytes(file), UTF_8).lines().toList();
    }

    private static List<Path> files(Path folder, int depth, String suffix) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(folder, depth)) {
            return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
        }
    }
}
