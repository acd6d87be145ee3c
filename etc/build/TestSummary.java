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
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * Prints the time of each stage, the slowest classes, the counts of peer starts and test JVMs, and how many tests passed, failed and
 * were skipped, with the reason for each skip. It exits with 1 unless the run was green. It runs straight from this file, so that it
 * works after a build that failed. The verdict never depends on Maven's output, in which the lines of parallel tests mix.
 *
 * <p>The first argument is the folder that test-stages.sh fills. Anywhere below it are:
 *
 * <ul>
 *   <li>{@code STAGE.log}, whose name alone counts, and {@code STAGE.exit} with Maven's exit status or the reason why it did not run;
 *   <li>JUnit's reports in the Open Test Reporting format, below {@code STAGE/};
 *   <li>a file {@code *.jvm} for each test JVM, and in {@code peer-starts.txt} a line with the test class for each start of a peer;
 *   <li>{@code expected-classes.txt} with the classes that some report has to have;
 *   <li>{@code times.txt} with the seconds and the name of a step or stage on each line.
 * </ul>
 *
 * <p>The options {@code --peer-starts N} and {@code --test-jvms N} set budgets. {@code --allowed-skips FILE} fails the run for any
 * skip whose reason has no line of that file.
 */
final class TestSummary {
    private static final Pattern CLASS_IN_ID = Pattern.compile("\\[class(?:-template)?:([\\w.$]+)");
    private static final List<String> OPTIONS = List.of("--allowed-skips", "--peer-starts", "--test-jvms");
    private static final int MAX_LINE = 200;
    private static final int MAX_NAMES = 3;
    private static final int LISTED_CLASSES = 20;

    private enum Status {
        SUCCESSFUL,
        SKIPPED,
        FAILED
    }

    /** A test, or a container of tests such as a class. */
    private static final class Node {
        /** A test that began and has no result has failed. */
        Status status = Status.FAILED;

        String id = "";
        String name = "";
        String testClass = "";
        String reason = "";
        boolean isTest;
        boolean isClass;
        boolean isOutermostClass;
        Instant started = Instant.EPOCH;
        Duration duration = Duration.ZERO;

        boolean failed() {
            return status == Status.FAILED;
        }

        boolean ran() {
            return status != Status.SKIPPED;
        }
    }

    private final Path folder;
    private final List<Node> nodes = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    /** A class has a node in each stage, and in each engine if it has both tests and properties. */
    private final Map<String, Duration> classTimes = new TreeMap<>();

    private TestSummary(Path folder) {
        this.folder = folder;
    }

    public static void main(String[] arguments) throws IOException {
        Map<String, String> options = new HashMap<>();
        for (int i = 1; i < arguments.length; i += 2) {
            if (!OPTIONS.contains(arguments[i]) || i + 1 == arguments.length) {
                throw new IllegalArgumentException(arguments[i] + " is not one of " + OPTIONS + " with a value");
            }
            options.put(arguments[i], arguments[i + 1]);
        }
        List<String> allowed = options.containsKey("--allowed-skips")
                ? lines(Path.of(options.get("--allowed-skips"))).stream()
                        .filter(line -> !line.isBlank() && !line.startsWith("#"))
                        .toList()
                : List.of("");
        TestSummary summary = new TestSummary(Path.of(arguments[0]));
        summary.readStages();
        summary.checkExpectedClasses();
        summary.printTimes();
        summary.printCounts(options.get("--peer-starts"), options.get("--test-jvms"));
        System.exit(summary.print(allowed) ? 0 : 1);
    }

    private void readStages() throws IOException {
        List<Path> logs = files(folder, ".log");
        if (logs.isEmpty()) {
            problems.add("no stage ran: " + folder + " has no log");
        }
        for (Path log : logs) {
            readStage(log, log.getFileName().toString().replaceFirst("\\.log$", ""));
        }
        mergeStages();
    }

    /**
     * A test counts once. It has failed if any of its runs has, and it has run if any stage has run it. If all stages skip it, the last
     * one gives the reason.
     */
    private void mergeStages() {
        nodes.stream()
                .filter(node -> node.isOutermostClass)
                .forEach(node -> classTimes.merge(node.testClass, node.duration, Duration::plus));
        Comparator<Node> precedence = Comparator.comparing(Node::failed)
                .thenComparing(Node::ran)
                .thenComparing(node -> node.started);
        Map<String, Node> byId = new TreeMap<>();
        nodes.forEach(node -> byId.merge(node.id, node, BinaryOperator.maxBy(precedence)));
        nodes.clear();
        nodes.addAll(byId.values());
    }

    private void readStage(Path log, String stage) throws IOException {
        List<Node> ofStage = new ArrayList<>();
        for (Path report : files(log.resolveSibling(stage), "open-test-report.xml")) {
            readReport(report, ofStage);
        }
        nodes.addAll(ofStage);

        Path exit = log.resolveSibling(stage + ".exit");
        String status = Files.exists(exit) ? String.join(" ", lines(exit)).strip() : "it was interrupted";
        if (status.matches("[1-9]\\d*")) {
            problems.add("stage " + stage + ": Maven exited with " + status + "; its output is in " + log);
        } else if (!status.equals("0")) {
            problems.add("stage " + stage + ": " + status);
        } else if (ofStage.stream().noneMatch(node -> node.isTest || !node.ran())) {
            problems.add("stage " + stage + " found no tests");
        }
    }

    /** Notices a JVM that died before it wrote a report, a module that was not built, and a class that no stage selects. */
    private void checkExpectedClasses() throws IOException {
        Set<String> missing = new TreeSet<>(linesOfAll("expected-classes.txt"));
        nodes.forEach(node -> missing.remove(node.testClass.split("\\$", 2)[0]));
        if (!missing.isEmpty()) {
            problems.add("test classes that no report has: " + missing.size() + " (" + some(List.copyOf(missing)) + ")");
        }
    }

    private void readReport(Path report, List<Node> found) throws IOException {
        // Names and messages of tests can hold characters that XML forbids.
        String xml = new String(Files.readAllBytes(report), UTF_8)
                .replaceAll("[\\x00-\\x08\\x0b\\x0c\\x0e-\\x1f\\ufffe\\uffff]|&#(x[0-9a-fA-F]+|[0-9]+);", " ");
        try {
            XMLStreamReader reader = XMLInputFactory.newDefaultFactory().createXMLStreamReader(new StringReader(xml));
            readEvents(reader, found);
        } catch (XMLStreamException truncated) {
            problems.add("a report is incomplete, as after the death of its JVM: " + report);
        }
    }

    private static void readEvents(XMLStreamReader xml, List<Node> found) throws XMLStreamException {
        Map<String, Node> running = new HashMap<>();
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
                    node = new Node();
                    found.add(node);
                    node.id = id;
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
                    node.duration = Duration.between(node.started, time(xml));
                }
                case "result" ->
                    node.status = switch (xml.getAttributeValue(null, "status")) {
                        case "SUCCESSFUL" -> Status.SUCCESSFUL;
                        case "SKIPPED", "ABORTED" -> Status.SKIPPED;
                        default -> Status.FAILED;
                    };
                case "reason", "throwable" -> node.reason = message(xml.getElementText());
                default -> {}
            }
        }
    }

    private static Instant time(XMLStreamReader event) {
        return Instant.parse(event.getAttributeValue(null, "time"));
    }

    private void printTimes() throws IOException {
        List<String> steps = linesOfAll("times.txt");
        if (!steps.isEmpty()) {
            System.out.println("\nTime of each stage; some run side by side");
            steps.stream().map(line -> line.split(" ", 2)).forEach(step -> printTime(Long.parseLong(step[0]), step[1]));
        }
        System.out.println("\nSlowest classes");
        classTimes.entrySet().stream()
                .sorted(Map.Entry.<String, Duration>comparingByValue().reversed())
                .limit(LISTED_CLASSES)
                .forEach(entry -> printTime(entry.getValue().toSeconds(), entry.getKey()));
    }

    /** A budget is null where there is none. */
    private void printCounts(String peerBudget, String jvmBudget) throws IOException {
        List<String> starts = linesOfAll("peer-starts.txt");
        Map<String, Integer> byClass = new TreeMap<>();
        starts.forEach(name -> byClass.merge(name, 1, Integer::sum));
        System.out.println(starts.isEmpty() ? "" : "\nClasses that start the most peers");
        byClass.entrySet().stream()
                .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
                .limit(LISTED_CLASSES)
                .forEach(entry -> System.out.printf("%6s    %s%n", entry.getValue(), entry.getKey()));
        System.out.println(starts.isEmpty() ? "Counts" : "\nCounts");
        printCount("peer starts", starts.size(), peerBudget);
        printCount("test JVMs", files(folder, ".jvm").size(), jvmBudget);
    }

    private void printCount(String what, int count, String budget) {
        System.out.printf("%6s    %s%s%n", count, what, budget == null ? "" : ", of a budget of " + budget);
        if (budget != null && count > Integer.parseInt(budget)) {
            problems.add(count + " " + what + " exceed the budget of " + budget + "; docs/extend/testing.md says how to share them");
        }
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
        List<Node> skipped = new ArrayList<>();
        int passed = 0;
        for (Node node : nodes) {
            if (node.failed()) {
                failed.add(node);
            } else if (!node.ran()) {
                skipped.add(node);
            } else if (node.isTest) {
                passed++;
            }
        }
        System.out.println("\nTest summary");
        printSkips(skipped, allowed);
        failed.forEach(node -> System.out.println("  FAILED " + shortened(node.name + ": " + node.reason)));
        problems.forEach(problem -> System.out.println("  PROBLEM " + problem));

        boolean green = failed.isEmpty() && problems.isEmpty();
        long classes = skipped.stream().filter(node -> node.isClass).count();
        System.out.printf(
                "%s: %s passed, %s failed, %s skipped%s%n",
                green ? "GREEN" : "RED",
                passed,
                failed.size(),
                skipped.size(),
                classes == 0 ? "" : " (whole classes among them: " + classes + ")");
        return green;
    }

    private void printSkips(List<Node> skipped, List<String> allowed) {
        Map<String, List<Node>> byReason = new TreeMap<>();
        skipped.forEach(node -> byReason.computeIfAbsent(node.reason, key -> new ArrayList<>()).add(node));
        byReason.forEach((reason, same) -> {
            List<String> classes = same.stream().map(node -> node.name.split(" > ", 2)[0]).distinct().toList();
            String names = some(classes);
            System.out.println("  skipped " + same.size() + ": " + shortened(reason) + " (" + names + ")");
            if (allowed.stream().noneMatch(reason::contains)) {
                problems.add("this skip is not on the list of allowed ones: " + shortened(reason) + " (" + names + ")");
            }
        });
    }

    private static String some(List<String> names) {
        return String.join(", ", names.subList(0, Math.min(MAX_NAMES, names.size())))
                + (names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more" : "");
    }

    private static String shortened(String text) {
        return text.length() <= MAX_LINE ? text : text.substring(0, MAX_LINE) + "...";
    }

    /** The lines of all files of that name below the folder. */
    private List<String> linesOfAll(String name) throws IOException {
        List<String> all = new ArrayList<>();
        for (Path file : files(folder, name)) {
            all.addAll(lines(file));
        }
        return all;
    }

    private static List<String> lines(Path file) throws IOException {
        return new String(Files.readAllBytes(file), UTF_8).lines().toList();
    }

    private static List<Path> files(Path folder, String suffix) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
        }
    }
}
