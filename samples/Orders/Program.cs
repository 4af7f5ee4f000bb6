using Microsoft.AspNetCore.Builder;
using Wetware.Samples.Orders;

await OrdersApp.Build(WebApplication.CreateBuilder(args)).RunAsync();
