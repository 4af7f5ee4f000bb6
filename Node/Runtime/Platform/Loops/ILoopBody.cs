namespace Wetware.Host.Platform.Loops;

/// <summary>
/// The logic that runs in each turn (iteration) of an <see cref="EventLoop{T}"/>. Its methods are called by one thread at a time, and must
/// not wait.
/// </summary>
/// <typeparam name="T">The events.</typeparam>
internal interface ILoopBody<T>
{
    /// <summary>
    /// The number of tick intervals until the next tick. A body without pending timeouts can return more than 1 to save wake-ups.
    /// </summary>
    int TickSpan => 1;

    /// <summary>Called before each turn, while further events may still arrive for it.</summary>
    /// <param name="isOwnThread">Whether it is the loop's own thread, which has no other work.</param>
    void BeforeTurn(bool isOwnThread) { }

    /// <summary>Runs one turn.</summary>
    /// <param name="arrived">
    /// The events in the order of their arrival. Valid during the call. If this method throws, the events that remain in the list go to
    /// <see cref="End"/>.
    /// </param>
    /// <param name="isTick">Whether a tick is due in this turn.</param>
    void Turn(List<T> arrived, bool isTick);

    /// <summary>Ends the body. There is no turn after this.</summary>
    /// <param name="rest">The events that a failed turn has left, and those that no turn has taken.</param>
    /// <param name="failure">The exception of a turn; null if the loop was stopped.</param>
    void End(List<T> rest, Exception? failure);
}
