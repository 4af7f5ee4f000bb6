using System.Reflection;

namespace Wetware.Bench.Service.App;

/// <summary>Another queue under the same endpoint and handler.</summary>
internal interface IRivalQueue
{
    /// <summary>The prefetch until the benchmark sets another.</summary>
    const ushort FirstPrefetch = 512;

    /// <summary>The name and version of its client library.</summary>
    string Client { get; }

    static string LibraryOf<T>() =>
        $"{typeof(T).Assembly.GetName().Name} {typeof(T).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+')[0]}";

    /// <summary>Returns when the order is as durable as the queue can make it.</summary>
    ValueTask PublishAsync(Order order, CancellationToken stop);

    /// <summary>Called only while all orders are handled.</summary>
    Task SetPrefetchAsync(ushort count);

    /// <summary>Handles orders, and ends only with a failure.</summary>
    Task RunAsync();
}
