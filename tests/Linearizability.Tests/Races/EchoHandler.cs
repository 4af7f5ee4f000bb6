namespace Wetware.Linearizability.Tests.Races;

/// <summary>Answers a request with its path, without a network.</summary>
internal sealed class EchoHandler : DelegatingHandler
{
    protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken) =>
        new() { ReasonPhrase = request.RequestUri!.AbsolutePath };

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
        Task.FromResult(Send(request, cancellationToken));
}
