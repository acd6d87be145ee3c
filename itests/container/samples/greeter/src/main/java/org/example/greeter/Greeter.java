package org.example.greeter;

import java.util.List;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.events.Event;
import org.pinion.spi.events.EventLog;

/** An endpoint with a command, a setting and an event. Runs while there is a section api.greeter. */
@Component(name = "org.pinion.api.greeter", configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class Greeter implements EndpointProvider {
    private final EventLog events;
    private volatile String salutation;

    @Activate
    public Greeter(Map<String, Object> section, @Reference EventLog events) {
        this.events = events;
        configure(section);
    }

    @Modified
    void configure(Map<String, Object> section) {
        salutation = SectionValues.of(section).text("salutation");
    }

    @Override
    public List<Endpoint> endpoints() {
        ApiSchema times = ApiSchema.INTEGER.with("default", 1).with("minimum", 1).with("maximum", 10);
        return List.of(Endpoint.post("Greet", "/greetings/{name}", "Greets a person")
                .permission(Permission.WRITE)
                .parameters(
                        Parameter.path("name", "The person to greet"),
                        Parameter.query("times", times, "How often to repeat the salutation"))
                .response(Payload.json(ApiSchema.OBJECT.field("text", ApiSchema.STRING)))
                .command(EndpointCommand.of("greet", "name").shownAs("{text}"))
                .json(this::greet));
    }

    private Map<String, String> greet(EndpointCall call) {
        String name = call.text("name");
        if (name.equals("nobody")) {
            throw new ClusterException(ErrorCode.NOT_FOUND, "nobody is not here; name a person");
        }
        String text = (salutation + ", ").repeat((int) call.integer("times")) + name;
        events.publish(new Event("greeter.greeted", Map.of("message", text)));
        return Map.of("text", text);
    }
}
