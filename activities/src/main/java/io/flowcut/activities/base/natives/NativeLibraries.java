package io.flowcut.activities.base.natives;

import com.sun.jna.Library;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Platform;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.lang.invoke.MethodHandles;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.lang3.exception.ExceptionUtils;
import org.bytedeco.ffmpeg.avcodec.AVPacket;
import org.bytedeco.ffmpeg.avformat.AVFormatContext;
import org.bytedeco.ffmpeg.avutil.AVFrame;
import org.bytedeco.ffmpeg.global.avcodec;
import org.bytedeco.ffmpeg.global.avformat;
import org.bytedeco.ffmpeg.global.avutil;
import org.bytedeco.ffmpeg.global.swscale;
import org.bytedeco.javacpp.BytePointer;
import org.bytedeco.javacpp.DoublePointer;
import org.bytedeco.javacpp.FloatPointer;
import org.bytedeco.javacpp.IntPointer;
import org.bytedeco.javacpp.Loader;
import org.bytedeco.javacpp.Pointer;
import org.bytedeco.javacpp.PointerPointer;
import org.bytedeco.openblas.global.openblas_nolapack;
import org.bytedeco.opencv.global.opencv_calib3d;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_dnn;
import org.bytedeco.opencv.global.opencv_highgui;
import org.bytedeco.opencv.global.opencv_imgcodecs;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.global.opencv_video;
import org.bytedeco.opencv.global.opencv_ximgproc;
import org.bytedeco.opencv.opencv_core.Mat;

/**
 * Loads the native libraries, one after the other on one thread, before several threads use them.
 *
 * <p>Left to itself JavaCPP loads a library where one of its classes is first used. There the thread holds the class,
 * waits for the lock of JavaCPP's loader, and is waited for by whoever has that lock and initialises the same class from
 * the library that it loads: two steps that began at the same moment in a new process stood still for ever.
 */
public final class NativeLibraries {
    private static final String JAVACPP_LOADS = "org.bytedeco.javacpp.loadlibraries";

    /** Without RTLD_GLOBAL, so that no engine finds OpenBLAS in the place of its own BLAS. */
    private static final int RTLD_LAZY = 1;

    private static boolean blasOnOneThread;

    private NativeLibraries() {}

    /** The failure to load a library, with the innermost cause in its one line. */
    public static FlowCutException failure(String library, Throwable thrown) {
        Throwable last = ExceptionUtils.getRootCause(thrown);
        String reason = String.valueOf(last.getMessage()).lines().findFirst().orElse("no message");
        return new FlowCutException(
                ErrorType.NATIVE_LIBRARY, library + " does not load on this machine: " + reason, thrown);
    }

    /**
     * Keeps JavaCPP from its search for the libraries of CUDA, which takes as long as to load all others. It holds for the process, so it is
     * not for an application of others. Networks on a GPU are not concerned: they do not run by JavaCPP.
     */
    public static void skipBuildsForGpus() {
        System.getProperties().putIfAbsent("org.bytedeco.javacpp.platform.extension", "-cpu");
    }

    /**
     * Keeps JavaCPP from reading the size of the process from {@code /proc} for every native object, which takes longer than most filters of a small
     * image. Its limit on the bytes of its own buffers stays. This too holds for the process.
     */
    public static void skipChecksOfResidentMemory() {
        System.getProperties().putIfAbsent("org.bytedeco.javacpp.maxphysicalbytes", "0");
    }

    /** Begins to load OpenBLAS and OpenCV on a thread of its own. Whoever needs them waits for it, and is told how it went. */
    public static void begin() {
        Thread loading = new Thread(() -> Images.LIBRARIES.libraries(), "native libraries");
        loading.setDaemon(true);
        loading.start();
    }

    /**
     * Loads OpenBLAS and OpenCV; does nothing from the second call on. Other threads that call it wait.
     *
     * @throws FlowCutException of type NativeLibrary when the libraries are not there for this machine
     */
    public static void load() {
        UserCache.holdLibraries();
        Images.LIBRARIES.require();
    }

    /** Like {@link #load}, and FFmpeg as well. */
    public static void loadVideo() {
        load();
        Videos.LIBRARIES.require();
    }

    /** Like {@link #load}, and OpenBLAS then computes on the thread of its caller. This holds for the process. */
    public static synchronized void keepBlasOnOneThread() {
        load();
        if (blasOnOneThread) {
            return;
        }
        if (Platform.isLinux()) {
            // JavaCPP's setter calls dlsym within dl_iterate_phdr. That takes two locks of glibc in the opposite order
            // to dlopen, and freezes the process if another thread loads a library meanwhile.
            NativeLibrary.getInstance(
                            Loader.load(openblas_nolapack.class), Map.of(Library.OPTION_OPEN_FLAGS, RTLD_LAZY))
                    .getFunction("openblas_set_num_threads")
                    .invokeVoid(new Object[] {1});
        } else {
            openblas_nolapack.blas_set_num_threads(1);
        }
        blasOnOneThread = true;
    }

    /** Its initialisation loads, so that the runtime lets one thread do it and the others wait. */
    private static final class Images {
        static final Loaded LIBRARIES = Loaded.of(
                "OpenCV",
                Pointer.class,
                BytePointer.class,
                IntPointer.class,
                FloatPointer.class,
                DoublePointer.class,
                PointerPointer.class,
                openblas_nolapack.class,
                opencv_core.class,
                Mat.class,
                opencv_imgproc.class,
                opencv_imgcodecs.class,
                WithoutLoading.class,
                opencv_calib3d.class,
                // The module video links it.
                opencv_dnn.class,
                opencv_video.class,
                opencv_ximgproc.class);
    }

    private static final class Videos {
        static final Loaded LIBRARIES = Loaded.of(
                "FFmpeg",
                avutil.class,
                avcodec.class,
                avformat.class,
                swscale.class,
                AVFrame.class,
                AVPacket.class,
                AVFormatContext.class);
    }

    /**
     * Initialises two classes while JavaCPP loads nothing. JavaCPP would load OpenCV's module for windows, which needs GTK, before calib3d
     * and video, which do not link it. And it would print a warning at every start because FFmpeg was built with the next JavaCPP: that is
     * the first build with the fix of CVE-2026-8461, while OpenCV stays at the version that the stored labels were computed with.
     */
    private static final class WithoutLoading {
        static {
            System.setProperty(JAVACPP_LOADS, "false");
            try {
                MethodHandles.publicLookup().ensureInitialized(opencv_highgui.class);
                MethodHandles.publicLookup().ensureInitialized(org.bytedeco.ffmpeg.presets.avutil.class);
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            } finally {
                System.clearProperty(JAVACPP_LOADS);
            }
        }
    }

    /**
     * How loading went. The first failure is kept, because Java says of a class that failed once only that it could not
     * be initialised.
     */
    record Loaded(String libraries, Optional<LinkageError> failure) {

        /** Initialises classes that load native libraries, in their order, up to the first that fails. */
        static Loaded of(String libraries, Class<?>... classes) {
            for (Class<?> type : classes) {
                try {
                    MethodHandles.lookup().ensureInitialized(type);
                } catch (IllegalAccessException e) {
                    throw new IllegalStateException(e);
                } catch (LinkageError e) {
                    return new Loaded(libraries, Optional.of(e));
                }
            }
            return new Loaded(libraries, Optional.empty());
        }

        /** Throws the failure, if there was one. */
        void require() {
            if (failure.isPresent()) {
                throw NativeLibraries.failure(libraries, failure.get());
            }
        }
    }
}
