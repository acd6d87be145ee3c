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
package org.pinion.spi.datastore.internal;

import java.nio.file.AccessDeniedException;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Why the operating system has refused a file operation. Java has no error numbers, so they are told apart by the system's messages, which
 * the launcher makes English. Pure.
 */
public enum IoCause {
    /** ENOSPC, also for a lack of inodes. */
    NO_SPACE("no space left", "free some space, and check the inodes with df -i"),
    /** EDQUOT. */
    QUOTA("quota exceeded", "free some space, or raise the quota"),
    /** EROFS. Linux also remounts a file system so after an error. */
    READ_ONLY(
            "read-only file system", "it is mounted read-only; look for the reason in dmesg, and mount it for writing"),
    /** EMFILE or ENFILE. */
    NO_DESCRIPTORS("too many open files", "raise the limit of open files, as with LimitNOFILE in the systemd unit"),
    /** EACCES. */
    NO_PERMISSION("permission denied", "check the owner and the mode of the files, and which user runs the peer"),
    /** EFBIG. */
    FILE_TOO_LARGE("file too large", "raise the limit on the size of files (ulimit -f), or use another file system"),
    /** ESTALE. */
    STALE_MOUNT("stale file handle", "mount the network file system again"),
    /** The dynamic linker could not map a library. */
    NO_EXEC(
            "failed to map segment",
            "its file system is probably mounted with noexec; mount it without that option, or move the peer's folder"),
    /** Any other failure, such as EIO. */
    OTHER("", "check the disk");

    private static final int MAX_CAUSES = 16;

    private final String systemText;
    private final String advice;

    IoCause(String systemText, String advice) {
        this.systemText = systemText;
        this.advice = advice;
    }

    /** The first known cause in the chain of a failure. */
    public static IoCause of(Throwable failure) {
        Throwable each = failure;
        for (int depth = 0; each != null && depth < MAX_CAUSES; depth++) {
            IoCause cause = each instanceof AccessDeniedException
                    ? NO_PERMISSION
                    : ofMessage(String.valueOf(each.getMessage()));
            if (cause != OTHER) {
                return cause;
            }
            each = each.getCause();
        }
        return OTHER;
    }

    /** The cause that a message quotes. */
    public static IoCause ofMessage(String message) {
        String text = message.toLowerCase(Locale.ROOT);
        return Stream.of(values())
                .filter(cause -> text.contains(cause.systemText))
                .findFirst()
                .orElse(OTHER);
    }

    /** Whether the disk is sound, and deleting from it helps. */
    public boolean isOutOfSpace() {
        return this == NO_SPACE || this == QUOTA;
    }

    /** The next step, which is safe to follow; in lower case and without a full stop. */
    public String advice() {
        return advice;
    }
}
