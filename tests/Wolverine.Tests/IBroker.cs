using Wolverine;

namespace Wetware.Wolverine.Tests;

/// <summary>What differs between transports in the <see cref="Scenarios"/>.</summary>
internal interface IBroker
{
    Uri Queue(string name);

    Uri Topic(string name);

    void Use(WolverineOptions options);

    void Listen(WolverineOptions options, string queue, string? topic = null);

    void ListenBuffered(WolverineOptions options, string queue);

    /// <summary>Handles groups in parallel, and each in order.</summary>
    void ListenInGroups(WolverineOptions options, string queue);
}
