using Microsoft.Extensions.DependencyInjection;
using Wetware.Client;
using Wolverine;

namespace Wetware.Wolverine.Tests;

internal sealed class WetwareBroker(WetwareSession session) : IBroker
{
    public Uri Queue(string name) => new($"wetware://queue/{name}");

    public Uri Topic(string name) => new($"wetware://topic/{name}");

    public void Use(WolverineOptions options) => options.UseWetware().Services.AddSingleton(session);

    public void Listen(WolverineOptions options, string queue, string? topic = null)
    {
        var listener = options.ListenToWetwareQueue(queue);
        _ = topic is null ? listener : listener.SubscribeTo(topic);
    }

    public void ListenBuffered(WolverineOptions options, string queue) => options.ListenToWetwareQueue(queue).BufferedInMemory();

    public void ListenInGroups(WolverineOptions options, string queue) =>
        options.ListenToWetwareQueue(queue).ProcessInParallelWithNativeAcks().MaximumParallelMessages(8);
}
