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
package org.pinion.cli.launcher;

import java.nio.charset.StandardCharsets;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.osgi.framework.hooks.weaving.WeavingHook;
import org.osgi.framework.hooks.weaving.WovenClass;

/**
 * Makes Karaf's classes call {@code Subject.current()} in place of {@code Subject.getSubject}, which throws from Java 23 on. Karaf
 * looks up the subject for every shell session and every role check. The checks themselves are unchanged, and a thread without a
 * subject still has no role. Thread-safe.
 */
final class SubjectLookupWeaver implements WeavingHook {
    /** The first version of Java in which {@code Subject.getSubject} throws. */
    static final int FIRST_JAVA = 23;

    private static final String SUBJECT = "javax/security/auth/Subject";
    private static final String UNSUPPORTED_METHOD = "getSubject";

    @Override
    public void weave(WovenClass woven) {
        if (woven.getClassName().startsWith("org.apache.karaf.")) {
            byte[] bytes = woven.getBytes();
            // Few classes name the method, and a search costs much less than parsing.
            if (new String(bytes, StandardCharsets.ISO_8859_1).contains(UNSUPPORTED_METHOD)) {
                woven.setBytes(rewrite(bytes));
            }
        }
    }

    /** Returns the class file with each call replaced. */
    private static byte[] rewrite(byte[] classFile) {
        ClassWriter writer = new ClassWriter(0);
        ClassVisitor replacing = new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public MethodVisitor visitMethod(
                    int access, String name, String descriptor, String signature, String[] exceptions) {
                return new CallReplacer(super.visitMethod(access, name, descriptor, signature, exceptions));
            }
        };
        new ClassReader(classFile).accept(replacing, 0);
        return writer.toByteArray();
    }

    /** The replacement leaves the operand stack as the original does, so frames and stack sizes stay valid. */
    private static final class CallReplacer extends MethodVisitor {
        CallReplacer(MethodVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            if (owner.equals(SUBJECT) && name.equals(UNSUPPORTED_METHOD)) {
                super.visitInsn(Opcodes.POP); // the AccessControlContext
                super.visitMethodInsn(Opcodes.INVOKESTATIC, SUBJECT, "current", "()L" + SUBJECT + ";", false);
            } else {
                super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
            }
        }
    }
}
