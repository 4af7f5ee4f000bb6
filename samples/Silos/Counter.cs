namespace Wetware.Samples.Silos;

internal sealed class Counter([PersistentState("count")] IPersistentState<long> count) : Grain, ICounter, IRemindable
{
    public Task<long> GetAsync() => Task.FromResult(count.State);

    public async Task<long> IncrementAsync()
    {
        count.State++;
        try
        {
            await count.WriteStateAsync();
        }
        catch
        {
            // The write may or may not have taken effect. The next activation reads what is stored.
            DeactivateOnIdle();
            throw;
        }

        return count.State;
    }

    public Task RepeatAsync(TimeSpan period) => this.RegisterOrUpdateReminder("increment", period, period);

    public Task ReceiveReminder(string reminderName, TickStatus status) => IncrementAsync();
}
