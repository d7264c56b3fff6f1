package io.flowcut.activities.models.runtime;

import ai.djl.util.cuda.CudaUtils;
import com.google.common.base.Suppliers;
import com.sun.jna.NativeLibrary;
import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.workflows.error.FlowCutException;
import java.io.File;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What CUDA shows on a machine, whatever the engines can do with it.
 *
 * @param gpus devices that the CUDA runtime can use
 * @param obstacle why it can use none although the machine has a GPU, and what to install
 */
public record Cuda(int gpus, Optional<String> obstacle) {
    private static final Logger log = LoggerFactory.getLogger(Cuda.class);

    private static final String DRIVER = "libcuda.so.1";
    private static final String RUNTIME = "cudart";
    /** CUDA_ERROR_NO_DEVICE, which is also the answer when CUDA_VISIBLE_DEVICES hides them all. */
    private static final int NO_DEVICE = 100;

    /** Asked once a process: DJL, too, looks for the runtime only once. */
    private static final Supplier<Cuda> MACHINE = Suppliers.memoize(Cuda::probe);

    public static Cuda ofThisMachine() {
        return MACHINE.get();
    }

    /** Whether the driver has a GPU for this process, even where the CUDA runtime is not installed. */
    public static boolean driverShowsGpu() {
        return hasDeviceFile(Path.of("/dev"))
                ? library(DRIVER).filter(driver -> initialise(driver) == 0).isPresent()
                : ofThisMachine().gpus() > 0;
    }

    private static int initialise(NativeLibrary driver) {
        return driver.getFunction("cuInit").invokeInt(new Object[] {0});
    }

    /** The devices in words. */
    public String describe() {
        return gpus == 0 ? "no CUDA device" : gpus == 1 ? "gpu:0 alone" : "gpu:0 to gpu:" + (gpus - 1);
    }

    private static Cuda probe() {
        boolean hasDeviceFile = hasDeviceFile(Path.of("/dev"));
        // Where pip puts the runtime that belongs to its PyTorch.
        Stream<Path> ofPip =
                folders("PYTORCH_LIBRARY_PATH").map(torch -> torch.resolve("../../nvidia/cuda_runtime/lib"));
        try {
            // JNA finds libcudart.so.12 under the name cudart only in folders that it is told of.
            Stream.concat(ofPip, folders("LD_LIBRARY_PATH"))
                    .forEach(folder -> NativeLibrary.addSearchPath(RUNTIME, folder.toString()));
        } catch (LinkageError e) {
            log.debug("JNA does not load", e);
            FlowCutException failure = NativeLibraries.failure("JNA, which looks for CUDA,", e);
            return new Cuda(0, Optional.ofNullable(hasDeviceFile ? failure.getMessage() : null));
        }
        int gpus = CudaUtils.getGpuCount();
        return new Cuda(gpus, gpus > 0 ? Optional.empty() : obstacle(DRIVER, hasDeviceFile));
    }

    private static Stream<Path> folders(String variable) {
        return Stream.of(System.getenv().getOrDefault(variable, "").split(File.pathSeparator))
                .filter(folder -> !folder.isEmpty())
                .map(Path::of);
    }

    static boolean hasDeviceFile(Path dev) {
        String[] files = dev.toFile().list((folder, name) -> name.matches("nvidia[0-9]+"));
        return files != null && files.length > 0;
    }

    /** Asks the driver why the runtime shows no device. */
    static Optional<String> obstacle(String driverName, boolean hasDeviceFile) {
        Optional<NativeLibrary> driver = library(driverName);
        if (driver.isEmpty()) {
            String missing = "the NVIDIA driver's " + driverName + " is not found; install the driver, or add its"
                    + " folder to LD_LIBRARY_PATH (on GKE: /usr/local/nvidia/lib64)";
            return hasDeviceFile ? Optional.of(missing) : Optional.empty();
        }
        int status = initialise(driver.get());
        if (status != 0) {
            return Optional.of("the NVIDIA driver fails with CUDA error " + status + "; check it with nvidia-smi")
                    .filter(any -> hasDeviceFile && status != NO_DEVICE);
        }
        if (library(RUNTIME).isEmpty()) {
            return Optional.of("the CUDA runtime libcudart is not found; install it as \"On a GPU\" in docs/models.md"
                    + " says, or use the CUDA image");
        }
        return Optional.of("the CUDA runtime does not work with this NVIDIA driver; install a driver for CUDA 12");
    }

    private static Optional<NativeLibrary> library(String name) {
        try {
            return Optional.of(NativeLibrary.getInstance(name));
        } catch (UnsatisfiedLinkError e) {
            log.debug("{} does not load: {}", name, e.getMessage());
            return Optional.empty();
        }
    }
}
