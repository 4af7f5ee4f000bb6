namespace Service;

/// <summary>Another service, which can be down. Without the setting Warehouse:Url, nothing is called.</summary>
public sealed class Warehouse(IConfiguration configuration, IHttpClientFactory clients)
{
    private readonly string? _url = configuration["Warehouse:Url"];

    public async Task ReserveAsync(Order order, CancellationToken cancellationToken)
    {
        if (string.IsNullOrEmpty(_url))
        {
            return;
        }

        // A retry repeats the call, and the warehouse recognizes it by the order's id.
        using var http = clients.CreateClient();
        using var response = await http.PostAsJsonAsync(_url, order, cancellationToken);
        response.EnsureSuccessStatusCode();
    }
}
