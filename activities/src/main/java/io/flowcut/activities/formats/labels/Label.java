package io.flowcut.activities.formats.labels;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.activities.objects.Scores;
import io.flowcut.workflows.config.ClassNames;
import org.jspecify.annotations.Nullable;

/**
 * What a file says of one object in one image.
 *
 * @param identity the same for one object through its video; null where the file has none
 * @param category the name of its class; null where the file has none
 * @param confidence below 1 if a program made it; null if a person did
 */
public record Label(
        Image image,
        @Nullable Long identity,
        @Nullable String category,
        Shape shape,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Double confidence) {
    public Label {
        category = category == null || category.isBlank() || category.equals(ClassNames.NONE) ? null : category;
    }

    public Label(Image image, @Nullable Long identity, @Nullable String category, Shape shape) {
        this(image, identity, category, shape, null);
    }

    /** This label as a program's. Some files have percentages or logits, which are only kept from passing for a person's score. */
    Label predicted(double score) {
        return new Label(image, identity, category, shape, Scores.unchecked(Math.max(0, score)));
    }

    /** Tells of an image, whether it has objects or not. */
    static Label of(Image image) {
        return new Label(image, null, null, Shape.of(Shape.Kind.NONE));
    }

    /** Its shape in an image of a size. LabelMe and Pascal VOC may leave their own size out, and then count in those pixels. */
    public Shape shapeAt(int width, int height) {
        return image.width() > 0 && image.height() > 0
                ? shape.scaled((double) width / image.width(), (double) height / image.height())
                : shape;
    }

    /** One object of two parts. */
    Label with(Label other) {
        return new Label(image, identity, category, shape.with(other.shape), confidence);
    }

    /**
     * An image as its labels name it.
     *
     * @param name a path with slashes: that of the image, or that of its video if it has a frame number
     * @param frame its number as the file has it; -1 where only the name tells
     * @param width in the units of the coordinates: 1 where these are normalised, and 0 where the file does not say
     */
    public record Image(String name, int frame, int width, int height) {
        /** The longest side that a file may give. */
        static final int LARGEST = 1 << 15;

        static Image named(String name, int width, int height) {
            return new Image(name.replace('\\', '/'), -1, width, height);
        }

        /** Another frame of the same video. */
        Image at(int other) {
            return new Image(name, other, width, height);
        }

        public boolean normalised() {
            return width == 1 && height == 1;
        }
    }
}
