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

/*
 * Preloaded into a process, records what each fsync below $POWER_LOSS_ROOT makes durable, in $POWER_LOSS_RECORDS:
 *   INODE.data   the bytes of a file
 *   INODE.names  the entries of a folder, one "d|f INODE NAME" per line
 *   INODE.link   a hard link, which keeps the inode's number from being reused
 */
#define _GNU_SOURCE
#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static char *record_path(char *path, unsigned long inode, const char *kind) {
    snprintf(path, PATH_MAX, "%s/%lu.%s", getenv("POWER_LOSS_RECORDS"), inode, kind);
    return path;
}

static void write_names(const char *path, int out) {
    char link[PATH_MAX];
    struct stat status;
    DIR *folder = opendir(path);
    for (struct dirent *entry; folder && (entry = readdir(folder));) {
        if (entry->d_name[0] != '.' && fstatat(dirfd(folder), entry->d_name, &status, 0) == 0) {
            dprintf(out, "%c %lu %s\n", S_ISDIR(status.st_mode) ? 'd' : 'f', status.st_ino, entry->d_name);
            (void) !linkat(dirfd(folder), entry->d_name, AT_FDCWD, record_path(link, status.st_ino, "link"), 0);
        }
    }
    if (folder) closedir(folder);
}

static void record(int fd) {
    char self[64], path[PATH_MAX] = "", temporary[PATH_MAX], target[PATH_MAX];
    const char *root = getenv("POWER_LOSS_ROOT");
    struct stat status;
    snprintf(self, sizeof self, "/proc/self/fd/%d", fd);
    if (readlink(self, path, sizeof path - 1) < 0 || strncmp(path, root, strlen(root)) != 0) return;
    pthread_mutex_lock(&lock);
    fstat(fd, &status);
    int out = open(record_path(temporary, status.st_ino, "tmp"), O_WRONLY | O_CREAT | O_TRUNC, 0600);
    if (S_ISDIR(status.st_mode)) {
        write_names(self, out);
    } else {
        (void) !link(path, record_path(target, status.st_ino, "link"));
        int in = open(self, O_RDONLY);
        for (off_t at = 0; at < status.st_size && sendfile(out, in, &at, status.st_size - at) > 0;) {}
        close(in);
    }
    close(out);
    rename(temporary, record_path(target, status.st_ino, S_ISDIR(status.st_mode) ? "names" : "data"));
    pthread_mutex_unlock(&lock);
}

int fsync(int fd) {
    record(fd);
    return syscall(SYS_fsync, fd);
}

int fdatasync(int fd) {
    record(fd);
    return syscall(SYS_fdatasync, fd);
}
