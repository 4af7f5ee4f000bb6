namespace Wetware.Linearizability.Tests.Races;

/// <summary>Answers a synchronous request with its path, without a network.</summary>
internal sealed class EchoHandler : DelegatingHandler
{
    protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken) =>
        new() { ReasonPhrase = request.RequestUri!.AbsolutePath };
}
