using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Hooks;

/// <summary>Two threads are about to use a collection that is not thread-safe, and one of them changes it.</summary>
internal sealed class CollectionRaceException(Type collection, params (ControlledThread Thread, SiteId Site)[] users)
    : Exception($"data race: two threads use one {collection.Name.Split('`')[0]} at the same time, and it is not thread-safe")
{
    public (ControlledThread Thread, SiteId Site)[] Users => users;
}
