package io.flowcut.workflows.upgrade;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a field that is left out of JSON, job ids and step keys while it has its default, so that adding it changes none of them. The default is null,
 * empty, 0, false or the {@code DEFAULT} of a record, and never changes. The constructor receives null for an object that was left out.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.FIELD, ElementType.METHOD})
@JacksonAnnotationsInside
@JsonInclude(value = JsonInclude.Include.CUSTOM, valueFilter = AddedFields.DefaultFilter.class)
public @interface Added {}
