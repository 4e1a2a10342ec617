package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.yaml.InvalidValueException;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;

/** Reads the JSON body of a request for a pause or a silence. An invalid body fails the request with status 400. */
final class JsonBody {
    private JsonBody() {}

    /** Converts the body to a value. An empty body is passed as an empty object. */
    @FunctionalInterface
    interface Reader<T> {
        /** Throws {@link InvalidValueException} if {@code for} is not a duration. */
        T read(JsonObject body) throws InvalidValueException;
    }

    /** @param expected the message for a body that is not a JSON object, or whose fields have the wrong types */
    static <T> T read(RoutingContext request, String expected, Reader<T> reader) {
        Buffer body = request.body().buffer();
        try {
            return reader.read(body == null || body.length() == 0 ? new JsonObject() : new JsonObject(body));
        } catch (InvalidValueException e) {
            throw new HttpException(400, "\"for\" " + e.getMessage());
        } catch (DecodeException | ClassCastException e) {
            throw new HttpException(400, expected);
        } catch (IllegalArgumentException e) {
            throw new HttpException(400, e.getMessage());
        }
    }
}
