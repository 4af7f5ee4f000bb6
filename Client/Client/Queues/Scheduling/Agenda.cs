namespace Wetware.Client.Scheduling;

/// <summary>What the parts of a <see cref="ConsumerCore"/> share: the time, their next deadline, and the orders for the driver.</summary>
internal sealed class Agenda
{
    /// <summary>The time of the current input.</summary>
    public TimeSpan Now { get; set; }

    /// <summary>No deadline is earlier than this. It can be earlier than all, because a deadline that becomes void is not taken back.</summary>
    public TimeSpan Due { get; private set; } = TimeSpan.MaxValue;

    /// <summary>The orders that the driver has not taken yet, in their order.</summary>
    public List<Order> Orders { get; set; } = [];

    /// <summary>Returns whether a deadline has come. If not, the core gets an input at that time at the latest.</summary>
    public bool HasCome(TimeSpan deadline)
    {
        if (deadline <= Now)
        {
            return true;
        }

        WakeAt(deadline);
        return false;
    }

    public void WakeAt(TimeSpan deadline)
    {
        if (deadline < Due)
        {
            Due = deadline;
        }
    }

    /// <summary>Returns whether a deadline may have come. The caller must then pass each that is still open to <see cref="HasCome"/>.</summary>
    public bool TakeDue()
    {
        if (Now < Due)
        {
            return false;
        }

        Due = TimeSpan.MaxValue;
        return true;
    }
}
