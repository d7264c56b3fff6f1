package io.flowcut.activities.models.runtime;

import static com.google.common.base.Preconditions.checkArgument;
import static io.flowcut.workflows.error.FlowCutException.missingModel;

import ai.djl.engine.Engine;
import ai.djl.engine.EngineException;
import ai.djl.engine.StandardCapabilities;
import ai.djl.huggingface.tokenizers.HuggingFaceTokenizer;
import ai.djl.pytorch.jni.JniUtils;
import ai.onnxruntime.OrtEnvironment;
import ai.onnxruntime.OrtProvider;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Platform;
import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.base.natives.UserCache;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * DJL's engines, set up so that DJL neither downloads anything nor reports to its authors. An engine is loaded when it is
 * first asked for; PyTorch then unpacks its libraries (430 MB) into the {@link UserCache} once a machine, unless
 * {@code DJL_CACHE_DIR} names another folder.
 *
 * <p>The settings are those of the process, as DJL reads them from system properties. Thread-safe.
 */
public final class Engines {
    /** DJL's name of the engine that runs TorchScript. */
    public static final String PYTORCH = "PyTorch";
    /** DJL's name of the engine that runs ONNX. */
    public static final String ONNX_RUNTIME = "OnnxRuntime";

    public static final List<String> ALL = List.of(ONNX_RUNTIME, PYTORCH);

    private static final Logger log = LoggerFactory.getLogger(Engines.class);

    /** Of the process, as PyTorch's cache is. */
    private static volatile boolean pyTorchUsedGpu;

    private final int threads;

    /**
     * Prepares the engines and loads none.
     *
     * @param threads threads that one network may use; 0 = one per core. It counts for engines that are not loaded yet
     */
    public Engines(int threads) {
        checkArgument(threads >= 0, "threads must not be negative: %s", threads);
        System.setProperty("ai.djl.offline", "true");
        System.setProperty("OPT_OUT_TRACKING", "true");
        // Else every ONNX model would load PyTorch for array operations, of which none are used here.
        System.setProperty("ai.djl.onnx.disable_alternative", "true");
        this.threads = threads > 0 ? threads : Runtime.getRuntime().availableProcessors();
        // It rewrites the graph in the second call, which takes RAFT a second and makes nothing faster.
        System.getProperties().putIfAbsent("ai.djl.pytorch.graph_optimizer", "false");
        System.setProperty("ai.djl.pytorch.num_threads", Integer.toString(this.threads));
        // Each graph has threads of its own, so the pools of the process would only be idle.
        System.setProperty("ai.djl.onnxruntime.num_threads", "1");
        System.setProperty("ai.djl.onnxruntime.num_interop_threads", "1");
        UserCache.holdLibraries();
    }

    public int threads() {
        return threads;
    }

    /** @throws FlowCutException of type NativeLibrary when its native libraries do not load on this machine */
    public Engine load(String name) {
        try {
            return name.equals(PYTORCH) ? PyTorchLibraries.load() : OnnxRuntimeLibraries.load();
        } catch (EngineException | LinkageError | IllegalArgumentException | IOException e) {
            throw NativeLibraries.failure("the engine " + name, e);
        }
    }

    /** The version of the native library of an engine, which this loads. */
    public String version(String name) {
        Engine engine = load(name);
        // DJL names the version of ONNX Runtime that it was built with, not the one that runs.
        return name.equals(ONNX_RUNTIME) ? OrtEnvironment.getEnvironment().getVersion() : engine.getVersion();
    }

    /**
     * Splits texts into token ids with Hugging Face's tokenizers, which DJL brings and which obey the same settings as its engines.
     *
     * @param definition the content of a tokenizer.json
     * @param length each text is padded or cut to this many tokens
     * @throws FlowCutException of type MissingModel when that is no tokenizer, NativeLibrary when the library does not load
     */
    public List<long[]> tokenize(byte[] definition, List<String> texts, int length) {
        Map<String, String> options =
                Map.of("padding", "max_length", "truncation", "true", "maxLength", Integer.toString(length));
        try {
            TokenizerLibrary.prepare();
        } catch (IOException e) {
            throw NativeLibraries.failure("the tokenizer", e);
        }
        try (HuggingFaceTokenizer tokenizer =
                HuggingFaceTokenizer.newInstance(new ByteArrayInputStream(definition), options)) {
            return texts.stream().map(text -> tokenizer.encode(text).getIds()).toList();
        } catch (EngineException | LinkageError e) {
            throw NativeLibraries.failure("the tokenizer", e);
        } catch (IOException | RuntimeException e) {
            throw missingModel("tokenizer.json", "not a tokenizer: " + e.getMessage(), e);
        }
    }

    /** Whether an engine loads without being fetched first. */
    public boolean isPresent(String name) {
        return !name.equals(PYTORCH) || PyTorchLibraries.isPresent();
    }

    /** Why an engine cannot use a GPU that {@link Cuda} shows, and what to install; empty when it can. */
    Optional<String> cudaObstacle(String name, ComputeDevice gpu) {
        Optional<String> missing = missingCuda(name);
        if (missing.isPresent()) {
            return missing;
        }
        if (name.equals(PYTORCH)) {
            pyTorchUsedGpu = true;
        }
        try {
            TestKernel.run(this, name, gpu);
            return Optional.empty();
        } catch (FlowCutException e) {
            return kernelObstacle(name, e);
        }
    }

    static Optional<String> kernelObstacle(String name, FlowCutException failure) {
        // A GPU that is full just now is no reason to take the CPU for good.
        if (failure.type() == ErrorType.OUT_OF_MEMORY) {
            return Optional.empty();
        }
        String reason = String.valueOf(failure.getMessage());
        return Optional.of(
                name.equals(PYTORCH) && reason.contains("no kernel image")
                        ? "this PyTorch has no kernels for this GPU; install torch 2.7.1 from the index cu126 for a V100 or"
                                + " an older GPU, and from cu128 for a newer one"
                        : reason);
    }

    /**
     * Makes PyTorch, which is loaded, compute on the calling thread alone. Its other threads cost a very small network more than they do for it.
     *
     * @return undoes that, on the same thread
     */
    public static Runnable useOneThread() {
        int threads = JniUtils.getNumThreads();
        JniUtils.setNumThreads(1);
        // The number also holds for threads that first use PyTorch later, so another thread sets it back for them.
        CompletableFuture.runAsync(() -> JniUtils.setNumThreads(threads), work -> new Thread(work).start())
                .join();
        return () -> JniUtils.setNumThreads(threads);
    }

    /** Gives back the GPU memory that PyTorch keeps for later arrays, since ONNX Runtime cannot use it. */
    public static void releaseGpuCache() {
        if (pyTorchUsedGpu) {
            try {
                JniUtils.emptyCudaCache();
            } catch (EngineException e) {
                // The next call on this GPU fails too, and says why.
                log.warn("PyTorch cannot release its GPU memory: {}", e.getMessage());
            }
        }
    }

    private Optional<String> missingCuda(String name) {
        if (name.equals(PYTORCH)) {
            return PyTorchLibraries.isGiven() && load(name).hasCapability(StandardCapabilities.CUDA)
                    ? Optional.empty()
                    : Optional.of("this PyTorch has no working CUDA support; install torch 2.7.1 for CUDA 12.8, and set"
                            + " PYTORCH_LIBRARY_PATH and PYTORCH_FLAVOR as \"On a GPU\" in docs/models.md says");
        }
        Engine engine = load(name);
        if (!OrtEnvironment.getAvailableProviders().contains(OrtProvider.CUDA)) {
            return Optional.of(
                    "this ONNX Runtime is built without CUDA; build FlowCut with -Pcuda, or use the CUDA image");
        }
        return engine.hasCapability(StandardCapabilities.CUDA)
                ? Optional.empty()
                : Optional.of("ONNX Runtime cannot load its CUDA provider; install CUDA 12 and cuDNN 9, and add their"
                        + " folders to LD_LIBRARY_PATH");
    }

    /** Gives the native memory that is free back to the system. The C library would keep it for the thread that has used it. */
    public static void releaseHostMemory() {
        if (Platform.isLinux()) {
            NativeLibrary.getInstance("c").getFunction("malloc_trim").invokeInt(new Object[] {0L});
        }
    }
}
