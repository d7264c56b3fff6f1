package io.flowcut.activities.training.run;

import com.google.common.collect.Lists;
import java.util.Formatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/** Plots the loss of a round over its steps, and the metrics of its validations, as SVG. */
record CurvePlot(List<Curve.Point> points, String title) {
    private static final int WIDTH = 720;
    private static final int HEIGHT = 360;
    private static final int LEFT = 56;
    private static final int TOP = 34;
    private static final int RIGHT = 56;
    private static final int BOTTOM = 40;

    /** More points than pixels say no more. */
    private static final int MOST_POINTS = 1000;

    private record Sample(double step, double value) {}

    private List<Sample> samples(Function<Curve.Point, Optional<Double>> metric) {
        List<Sample> all = points.stream()
                .flatMap(point -> metric.apply(point).map(value -> new Sample(point.step(), value)).stream())
                .toList();
        int every = Math.max(1, (all.size() + MOST_POINTS - 1) / MOST_POINTS);
        return Lists.partition(all, every).stream().map(some -> some.get(0)).toList();
    }

    String svg() {
        List<Sample> loss = samples(Curve.Point::loss);
        List<Sample> metrics =
                samples(point -> Optional.ofNullable(point.values().get(Curve.AP50)));
        double steps = points.stream().mapToDouble(Curve.Point::step).max().orElse(1);
        double most = loss.stream().mapToDouble(Sample::value).max().orElse(1);
        Formatter svg = new Formatter(Locale.ROOT);
        svg.format(
                "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\" font-family=\"sans-serif\""
                        + " font-size=\"12\"><rect width=\"100%%\" height=\"100%%\" fill=\"white\"/>%n",
                WIDTH, HEIGHT);
        text(svg, WIDTH / 2.0, 20, "middle", "#222", title + ": loss (blue) and AP50 of validation (orange)");
        for (int i = 0; i <= 4; i++) {
            double y = y(i / 4.0, 1);
            svg.format(
                    "<line x1=\"%d\" x2=\"%d\" y1=\"%.1f\" y2=\"%.1f\" stroke=\"#ddd\"/>%n", LEFT, WIDTH - RIGHT, y, y);
            text(svg, LEFT - 6, y + 4, "end", "#1f5fa8", String.format(Locale.ROOT, "%.3g", most * i / 4));
            text(svg, WIDTH - RIGHT + 6.0, y + 4, "start", "#c8600a", String.format(Locale.ROOT, "%.2f", i / 4.0));
            double x = LEFT + (WIDTH - LEFT - RIGHT) * i / 4.0;
            text(svg, x, HEIGHT - BOTTOM + 18.0, "middle", "#222", Long.toString(Math.round(steps * i / 4)));
        }
        text(svg, WIDTH / 2.0, HEIGHT - 6.0, "middle", "#222", "step");
        line(svg, loss, steps, most, "#1f5fa8");
        line(svg, metrics, steps, 1, "#c8600a");
        for (Sample metric : metrics) {
            svg.format(
                    "<circle cx=\"%.1f\" cy=\"%.1f\" r=\"3\" fill=\"#c8600a\"/>%n",
                    x(metric.step(), steps), y(metric.value(), 1));
        }
        return svg.format("</svg>\n").toString();
    }

    private static double x(double step, double steps) {
        return LEFT + (WIDTH - LEFT - RIGHT) * step / Math.max(1, steps);
    }

    private static double y(double value, double most) {
        return HEIGHT - BOTTOM - (HEIGHT - TOP - BOTTOM) * value / (most > 0 ? most : 1);
    }

    private static void text(Formatter svg, double x, double y, String anchor, String colour, String text) {
        svg.format(
                "<text x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\" fill=\"%s\">%s</text>%n", x, y, anchor, colour, text);
    }

    private static void line(Formatter svg, List<Sample> samples, double steps, double most, String colour) {
        svg.format("<polyline fill=\"none\" stroke-width=\"1.5\" stroke=\"%s\" points=\"", colour);
        for (Sample sample : samples) {
            svg.format("%.1f,%.1f ", x(sample.step(), steps), y(sample.value(), most));
        }
        svg.format("\"/>\n");
    }
}
