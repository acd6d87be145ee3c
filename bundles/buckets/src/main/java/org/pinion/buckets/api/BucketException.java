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
package org.pinion.buckets.api;

import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** A refusal that an API may want to report in its own terms. */
public final class BucketException extends ClusterException {
    private static final long serialVersionUID = 1L;

    private final Reason reason;

    /** Why a request was refused. */
    public enum Reason {
        /** The bucket does not exist. */
        NO_SUCH_BUCKET(ErrorCode.NOT_FOUND, 404),
        /** The object does not exist. */
        NO_SUCH_KEY(ErrorCode.NOT_FOUND, 404),
        /** The multipart upload does not exist, or has ended. */
        NO_SUCH_UPLOAD(ErrorCode.NOT_FOUND, 404),
        /** The caller lacks the role, or the bucket is not theirs. */
        ACCESS_DENIED(ErrorCode.FORBIDDEN, 403),
        /** Another user has a bucket of that name. */
        BUCKET_ALREADY_EXISTS(ErrorCode.BAD_REQUEST, 409),
        /** The bucket has objects. */
        BUCKET_NOT_EMPTY(ErrorCode.BAD_REQUEST, 409),
        /** The name is not a valid DNS name of 3 to 63 characters. */
        INVALID_BUCKET_NAME(ErrorCode.BAD_REQUEST, 400),
        /** The user has reached the limit of buckets. */
        TOO_MANY_BUCKETS(ErrorCode.BAD_REQUEST, 400),
        /** The key has more than 1,024 bytes. */
        KEY_TOO_LONG(ErrorCode.BAD_REQUEST, 400),
        /** A {@link Precondition} does not hold. */
        PRECONDITION_FAILED(ErrorCode.BAD_REQUEST, 412);

        private final ErrorCode code;
        private final int status;

        Reason(ErrorCode code, int status) {
            this.code = code;
            this.status = status;
        }
    }

    /** A refusal with a message for people. */
    public BucketException(Reason reason, String message) {
        super(reason.code, message);
        this.reason = reason;
    }

    /** Why the request was refused. */
    public Reason reason() {
        return reason;
    }

    @Override
    public int httpStatus() {
        return reason.status;
    }
}
