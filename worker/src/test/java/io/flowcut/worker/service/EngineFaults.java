package io.flowcut.worker.service;

import ai.djl.engine.EngineException;
import ai.onnxruntime.OrtException;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.apache.commons.lang3.StringUtils;

/**
 * A Java agent that makes DJL's engines fail as they do on a GPU, in their own words. A test orders a fault by a file, and the first process that computes
 * in the named part of the program takes it.
 */
public final class EngineFaults {
    /** The parts of the program, each by the classes on its stack. The tests run flow in ONNX Runtime, and features in PyTorch. */
    enum Site {
        FLOW("OrtSymbolBlock.*runtime.Network"),
        FEATURES("PtNDArray.*runtime.Graph"),
        SAM("models.sam2"),
        TRAINING("PtNDArray.*DjlTrainingSession");

        private final Pattern stack;

        Site(String stack) {
            this.stack = Pattern.compile(stack);
        }
    }

    /** What happens to a call, with the messages of PyTorch and of ONNX Runtime. */
    enum Fault {
        PASSING("cuDNN error: CUDNN_STATUS_EXECUTION_FAILED", "CUDNN_FE failure 11: CUDNN_BACKEND_API_FAILED ; GPU=0"),
        OUT_OF_MEMORY(
                "CUDA out of memory. Tried to allocate 2.00 GiB",
                "Failed to allocate memory for requested buffer of size 2147483648"),
        /** All later calls of the process fail too. */
        STICKY(
                "CUDA error: an illegal memory access was encountered",
                "CUDA failure 700: an illegal memory access was encountered ; GPU=0"),
        /** It never returns, and the minutes that the worker waits for it pass at once. */
        HANG("", ""),
        /** It takes longer than any notice. */
        SLOW("", "");

        private final String pyTorch;
        private final String onnxRuntime;

        Fault(String pyTorch, String onnxRuntime) {
            this.pyTorch = pyTorch;
            this.onnxRuntime = onnxRuntime;
        }
    }

    /** A worker reports its progress every two seconds, which are then four steps. */
    private static final Duration SLOW_TRAINING_STEP = Duration.ofMillis(500);

    private static final String SLOW_TRAINING = "slow-training";

    private static File ordered;
    private static long lastStepEnded;
    private static volatile Fault lasting;

    private final Path folder;

    /** The workers that the cluster starts from now on take orders from this object. */
    EngineFaults(Cluster cluster, Path below) throws IOException {
        folder = Files.createDirectories(below.resolve("faults"));
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", EngineFaults.class.getName());
        // A release does not have the tests on its class path.
        manifest.getMainAttributes()
                .putValue("Class-Path", locations(EngineFaults.class, ClassReader.class, StringUtils.class));
        Path jar = below.resolve("agent.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        cluster.with("JAVA_TOOL_OPTIONS", "-javaagent:" + jar + "=" + folder);
    }

    private static String locations(Class<?>... classes) {
        return Stream.of(classes)
                .map(type ->
                        type.getProtectionDomain().getCodeSource().getLocation().toString())
                .collect(Collectors.joining(" "));
    }

    /** A fast CPU ends a short training before a test has seen its progress, and so before the test can interrupt it. */
    void slowDownTraining() throws IOException {
        Files.createFile(folder.resolveSibling(SLOW_TRAINING));
    }

    void order(Site site, Fault... faults) throws IOException {
        for (Fault fault : faults) {
            Files.createFile(folder.resolve(site + "." + fault));
        }
    }

    /** The faults that have not happened yet. */
    List<String> waiting() {
        return List.of(folder.toFile().list());
    }

    public static void premain(String folder, Instrumentation instrumentation) {
        ordered = new File(folder);
        instrumentation.addTransformer(new ClassFileTransformer() {
            @Override
            public byte[] transform(
                    ClassLoader loader, String name, Class<?> known, ProtectionDomain domain, byte[] code) {
                return switch (String.valueOf(name)) {
                    // CUDA reports an error when a result is fetched.
                    case "ai/djl/pytorch/engine/PtNDArray" -> callOnReturn(code, "toByteBuffer", "inPyTorch", "()V");
                    case "ai/djl/onnxruntime/engine/OrtSymbolBlock" ->
                        callOnReturn(code, "forwardInternal", "inOnnxRuntime", "()V");
                    case "io/flowcut/activities/models/runtime/DeviceWatch" ->
                        callOnReturn(code, "patienceSeconds", "patience", "(I)I");
                    case "io/flowcut/activities/training/session/DjlTrainingSession" ->
                        callOnReturn(code, "advance", "afterTrainingStep", "()V");
                    default -> null;
                };
            }
        });
    }

    /** The code of a class, in which a method calls one of this class before it returns. */
    private static byte[] callOnReturn(byte[] code, String method, String hook, String hookDescriptor) {
        ClassWriter writer = new ClassWriter(0);
        ClassVisitor editor = new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public MethodVisitor visitMethod(
                    int access, String name, String descriptor, String signature, String[] thrown) {
                return new MethodVisitor(api, super.visitMethod(access, name, descriptor, signature, thrown)) {
                    @Override
                    public void visitInsn(int opcode) {
                        if (name.equals(method) && (opcode == Opcodes.ARETURN || opcode == Opcodes.IRETURN)) {
                            visitMethodInsn(
                                    Opcodes.INVOKESTATIC,
                                    Type.getInternalName(EngineFaults.class),
                                    hook,
                                    hookDescriptor,
                                    false);
                        }
                        super.visitInsn(opcode);
                    }
                };
            }
        };
        new ClassReader(code).accept(editor, 0);
        return writer.toByteArray();
    }

    public static int patience(int seconds) {
        return lasting == Fault.HANG ? 1 : seconds;
    }

    public static synchronized void afterTrainingStep() throws InterruptedException {
        if (lastStepEnded != 0 && Files.exists(ordered.toPath().resolveSibling(SLOW_TRAINING))) {
            TimeUnit.NANOSECONDS.sleep(lastStepEnded + SLOW_TRAINING_STEP.toNanos() - System.nanoTime());
        }
        lastStepEnded = System.nanoTime();
    }

    public static void inPyTorch() {
        strike(fault -> new EngineException(fault.pyTorch));
    }

    public static void inOnnxRuntime() {
        strike(fault -> new EngineException(new OrtException(OrtException.OrtErrorCode.ORT_FAIL, fault.onnxRuntime)));
    }

    private static void strike(Function<Fault, EngineException> error) {
        Fault fault = take();
        if (fault == Fault.HANG || fault == Fault.SLOW) {
            blockInNativeCode();
        }
        if (fault != null) {
            throw error.apply(fault);
        }
    }

    private static synchronized Fault take() {
        if (lasting != null) {
            return lasting;
        }
        for (File order : ordered.listFiles()) {
            Site site = Site.valueOf(StringUtils.substringBefore(order.getName(), "."));
            boolean here = site.stack
                    .matcher(Arrays.toString(Thread.currentThread().getStackTrace()))
                    .find();
            if (here && order.delete()) {
                System.err.println("injected " + order.getName());
                Fault fault = Fault.valueOf(StringUtils.substringAfter(order.getName(), "."));
                lasting = fault == Fault.PASSING || fault == Fault.OUT_OF_MEMORY ? null : fault;
                return fault;
            }
        }
        return null;
    }

    /** Nobody writes to a worker's standard input, and the read cannot be interrupted. */
    private static void blockInNativeCode() {
        try {
            throw new IllegalStateException("standard input gave " + System.in.read());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
