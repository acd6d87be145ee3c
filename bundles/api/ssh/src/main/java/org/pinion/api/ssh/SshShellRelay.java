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
package org.pinion.api.ssh;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.IntConsumer;
import org.apache.sshd.server.Environment;
import org.apache.sshd.server.ExitCallback;
import org.apache.sshd.server.Signal;
import org.apache.sshd.server.channel.ChannelSession;
import org.apache.sshd.server.command.Command;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.shell.ShellFrame;
import org.pinion.spi.shell.ShellFrame.Kind;
import org.pinion.spi.shell.ShellStreams;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects one SSH channel to the socket of the peer's shell, so that a remote session has the same commands, exit statuses, limits and
 * care for secrets as a local one. It takes one thread, and a second one for a terminal's input.
 */
final class SshShellRelay implements Command {
    private static final Logger LOG = LoggerFactory.getLogger(SshConsole.PID);
    private static final int FAILED = 1;
    private static final int INPUT_BYTES = 4096;
    private static final String CTRL_C = "\u0003";
    private static final String CTRL_D = "\u0004";

    private final Path folder;
    private final Executor workers;
    private final Semaphore shells;
    private final @Nullable String command;
    private InputStream in = InputStream.nullInputStream();
    private OutputStream out = OutputStream.nullOutputStream();
    private OutputStream err = OutputStream.nullOutputStream();
    private IntConsumer exit = status -> {};
    private volatile @Nullable SocketChannel connection;

    /** Without a command, the client gets a terminal if it has requested one, and otherwise its input is run as a script. */
    SshShellRelay(Path peerFolder, Executor workers, Semaphore shells, @Nullable String command) {
        this.folder = peerFolder.resolve("pinion");
        this.workers = workers;
        this.shells = shells;
        this.command = command;
    }

    @Override
    public void setInputStream(InputStream stream) {
        in = stream;
    }

    @Override
    public void setOutputStream(OutputStream stream) {
        out = stream;
    }

    @Override
    public void setErrorStream(OutputStream stream) {
        err = stream;
    }

    @Override
    public void setExitCallback(ExitCallback callback) {
        exit = callback::onExit;
    }

    @Override
    public void start(ChannelSession channel, Environment environment) throws IOException {
        SocketChannel socket = SocketChannel.open(StandardProtocolFamily.UNIX);
        connection = socket;
        workers.execute(() -> {
            int status = FAILED;
            try (socket) {
                status = serve(socket, SshLogins.of(channel.getSession()), environment);
            } catch (IOException | RuntimeException e) {
                report(e);
            } finally {
                exit.accept(status);
            }
        });
    }

    /** Closing the socket makes the shell interrupt what is running. */
    @Override
    public void destroy(ChannelSession channel) throws IOException {
        SocketChannel socket = connection;
        if (socket != null) {
            socket.close();
        }
    }

    private int serve(SocketChannel socket, SshLogins.Attempt login, Environment environment) throws IOException {
        if (!shells.tryAcquire()) {
            throw new IOException(SshConsole.MAX_SHELLS + " shells are open over SSH already; leave one");
        }
        try {
            greet(socket, login);
            String terminal = environment.getEnv().get(Environment.ENV_TERM);
            if (terminal != null) {
                environment.addSignalListener((channel, signal) -> resize(socket, environment), Signal.WINCH);
            }
            if (command == null && terminal != null) {
                send(socket, ShellFrame.of(Kind.OPEN, size(environment) + " " + terminal));
            } else {
                send(socket, ShellFrame.of(Kind.RUN, command == null ? script() : command));
            }
            if (terminal != null) {
                workers.execute(() -> relayKeys(socket));
            }
            return relayOutput(socket, command != null && terminal != null);
        } finally {
            shells.release();
        }
    }

    private void greet(SocketChannel socket, SshLogins.Attempt login) throws IOException {
        Path address = folder.resolve(ShellFrame.SOCKET_FILE);
        if (Files.notExists(address)) {
            throw new IOException(
                    address + " does not exist; if the peer has finished starting, its log has the reason");
        }
        socket.connect(UnixDomainSocketAddress.of(address));
        String key = Files.readString(folder.resolve(ShellFrame.KEY_FILE)).strip();
        send(
                socket,
                ShellFrame.of(Kind.HELLO, String.join("\n", key, login.user(), login.credential(), login.remote())));
        ShellFrame response = receive(socket);
        if (response.kind() != Kind.READY) {
            throw new IOException(response.text());
        }
    }

    private String script() throws IOException {
        byte[] text = in.readNBytes(ShellFrame.MAX_BYTES + 1);
        if (text.length > ShellFrame.MAX_BYTES) {
            throw new IOException(
                    "the script is longer than " + ShellFrame.MAX_BYTES + " bytes, so none of it was run; split it");
        }
        return new String(text, StandardCharsets.UTF_8);
    }

    /** With {@code ssh -t COMMAND}, the client's terminal is in raw mode and needs carriage returns. */
    private int relayOutput(SocketChannel socket, boolean addReturns) throws IOException {
        while (true) {
            ShellFrame frame = receive(socket);
            if (frame.kind() == Kind.STATUS) {
                return Integer.parseInt(frame.text());
            }
            OutputStream target = frame.kind() == Kind.OUT ? out : err;
            target.write(
                    addReturns
                            ? new String(frame.bytes(), StandardCharsets.ISO_8859_1)
                                    .replace("\n", "\r\n")
                                    .getBytes(StandardCharsets.ISO_8859_1)
                            : frame.bytes());
            target.flush();
        }
    }

    private void relayKeys(SocketChannel socket) {
        byte[] buffer = new byte[INPUT_BYTES];
        try {
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                ShellFrame keys = new ShellFrame(Kind.INPUT, Arrays.copyOf(buffer, count));
                send(
                        socket,
                        command != null && keys.text().contains(CTRL_C) ? ShellFrame.of(Kind.INTERRUPT, "") : keys);
            }
            send(socket, ShellFrame.of(Kind.INPUT, CTRL_D));
        } catch (IOException e) {
            LOG.debug("the input of an SSH session ended: {}", e.toString());
        }
    }

    private void resize(SocketChannel socket, Environment environment) {
        try {
            send(socket, ShellFrame.of(Kind.SIZE, size(environment)));
        } catch (IOException e) {
            LOG.debug("an SSH session ended before it was resized: {}", e.toString());
        }
    }

    private static String size(Environment environment) {
        return environment.getEnv().get(Environment.ENV_COLUMNS) + " "
                + environment.getEnv().get(Environment.ENV_LINES);
    }

    private synchronized void send(SocketChannel socket, ShellFrame frame) throws IOException {
        frame.write(ShellStreams.out(socket));
    }

    private static ShellFrame receive(SocketChannel socket) throws IOException {
        ShellFrame frame = ShellFrame.read(ShellStreams.in(socket), ShellFrame.MAX_BYTES);
        if (frame == null) {
            throw new EOFException("the peer has ended the session");
        }
        return frame;
    }

    private void report(Exception failure) {
        try {
            err.write(("error running the shell: " + failure.getMessage() + "\r\n").getBytes(StandardCharsets.UTF_8));
            err.flush();
        } catch (IOException e) {
            LOG.debug("an SSH client has disconnected: {}", failure.toString());
        }
    }
}
