namespace Wetware.Linearizability.Races;

/// <summary>Two threads are about to use an object that is not thread-safe, and one of them changes it.</summary>
internal sealed class DataRaceException(params Access[] accesses)
    : Exception(
        $"data race: two threads use one {accesses[0].Target.GetType().Name.Split('`')[0]} at the same time, and it is not thread-safe"
    )
{
    public Access[] Accesses => accesses;
}
