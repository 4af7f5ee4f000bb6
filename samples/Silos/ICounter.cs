namespace Wetware.Samples.Silos;

internal interface ICounter : IGrainWithStringKey
{
    Task<long> GetAsync();

    Task<long> IncrementAsync();

    /// <summary>Increments the counter in each period, also after a restart.</summary>
    Task RepeatAsync(TimeSpan period);
}
