namespace Wetware.Linearizability.Fuzzing;

/// <summary>Makes calls one after another on a new object, and returns the outputs until one blocks or fails.</summary>
/// <param name="calls">The calls.</param>
/// <param name="variant">Decides the random numbers and the time. See also <see cref="Variants"/>.</param>
/// <param name="preempts">Whether the object's own threads are interleaved at random. Otherwise they run only while a call waits.</param>
internal delegate TOutput[] RunAlone<TInput, TOutput>(TInput[] calls, int variant, bool preempts);
