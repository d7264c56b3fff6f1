package io.flowcut.activities.select;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * Chooses 10,000 clips from the generated scans of 1,000 recordings of an hour. Each event lasts five seconds and shows one of 20,000 kinds of object, of
 * which a few are common. With {@code -Dactive=1}, an object moves in every second, which is the worst case. Its name keeps it out of the test suite.
 *
 * <pre>./mvnw -pl activities -am test -Dtest=ClipChooserBenchmark -Dsurefire.failIfNoSpecifiedTests=false -Dactive=0.2</pre>
 */
class ClipChooserBenchmark {
    private static final double ACTIVE = Double.parseDouble(System.getProperty("active", "0.2"));
    private static final int HOURS = 1000;
    private static final int CLIPS = 10_000;
    private static final int KINDS = 20_000;
    private static final int EVENT = 5;

    private final SplittableRandom random = new SplittableRandom(0);

    @Test
    void choosingTakesLessThanTenCpuMinutesAndHalfOfTheDefaultHeap() {
        OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        long before = system.getProcessCpuTime();
        ClipChooser chooser = new ClipChooser(3);
        for (int hour = 0; hour < HOURS; hour++) {
            chooser.add("recording-" + hour, Scan.decode(hour(hour % 50).encode()));
        }
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        memory.gc();
        long megabytes = memory.getHeapMemoryUsage().getUsed() >> 20;
        double read = (system.getProcessCpuTime() - before) / 1e9;

        ClipChoice choice = chooser.choose(CLIPS);

        double seconds = (system.getProcessCpuTime() - before) / 1e9;
        System.out.printf(
                "%.0f CPU-seconds, of which %.0f generate and read the scans; %d MB of heap%n",
                seconds, read, megabytes);
        assertThat(choice.clips()).hasSize(CLIPS);
        assertThat(seconds).isLessThan(600);
        assertThat(megabytes).isLessThan(550);
    }

    private Scan hour(int camera) {
        Signature[] events = new Signature[3600 / EVENT];
        for (int i = 0; i < events.length; i++) {
            long kind = (long) Math.pow(KINDS, random.nextDouble());
            events[i] = random.nextDouble() < ACTIVE ? varied(Scans.signature(kind)) : null;
        }
        Signature scene = varied(Scans.signature(-camera));
        return new Scan(List.of(Scans.shot(
                0, 3600, scene, second -> events[second / EVENT] == null ? null : varied(events[second / EVENT]))));
    }

    /** Flips a sixteenth of the bits. Two events of a kind are then about as far apart as in real footage. */
    private Signature varied(Signature signature) {
        long[] words = signature.words().clone();
        for (int i = 0; i < words.length; i++) {
            words[i] ^= random.nextLong() & random.nextLong() & random.nextLong() & random.nextLong();
        }
        return new Signature(words);
    }
}
